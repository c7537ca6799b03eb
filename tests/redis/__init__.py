"""Tests of the Redis of services, on a lab."""
