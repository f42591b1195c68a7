"""Compares today's programs with the previous release. scripts/release-check runs it."""
