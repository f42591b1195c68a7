"""Sends the same requests to two servers and compares the responses."""
