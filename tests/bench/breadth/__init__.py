"""Times each call and each command through every interface; see docs/performance.md."""
