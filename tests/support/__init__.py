"""All code that the Python tests of several folders share. docs/developing.md has a map."""
