"""All code that the Python tests of several folders share. docs/CONTRIBUTING.md has a map."""
