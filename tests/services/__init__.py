"""Tests of the kinds of services, on a lab."""
