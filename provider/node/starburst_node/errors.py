"""The one failure that the program expects."""


class NodeError(Exception):
    """A step failed. The text is for users: it goes into logs and tags, and holds no secret."""


class ServiceError(NodeError):
    """A service exited or does not answer. Its log says more."""

    def __init__(self, service: str, text: str) -> None:
        super().__init__(text)
        self.service = service
