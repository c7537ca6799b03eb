"""All test suites, the paths that each one covers, and the commit at which it last passed."""
