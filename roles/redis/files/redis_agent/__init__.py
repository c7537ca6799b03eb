"""Gives the Redis instances of a host their roles, and administers their data. See docs/redis.md."""
