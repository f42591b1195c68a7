"""Hostile clients, and the server that they are tested against."""
