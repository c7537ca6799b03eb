"""The server of `tandem console`. Its pages are in `static`, and get their data as JSON."""
