"""A service on the coordinator's loopback address, with a user of its own.

It writes the query log, stands between Trino and the identity provider, and fetches Trino's metrics for the CloudWatch
agent. Trino shows a key with each record and each request for tokens, so that no other process can send them.
"""
