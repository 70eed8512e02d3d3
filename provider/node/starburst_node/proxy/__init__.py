"""HAProxy on the coordinators. It serves the client address, and holds or forwards new queries."""
