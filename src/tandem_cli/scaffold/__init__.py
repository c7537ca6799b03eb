"""What `tandem new` reads of projects and servers, and the files that it writes."""
