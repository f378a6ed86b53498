"""The errors that the SDK raises."""

from http import HTTPStatus

from .models import Problem

_TEMPORARY_STATUSES = (408, 429, 499)  # those below 500


class ChatError(Exception):
    """The base of all errors. The SDK raises it directly for a bad argument, with the code `invalid`."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        """One of the codes in docs/reference/errors.md."""
        self.retryable = False
        """Whether the same call can succeed later."""
        self.retry_after = 0.0
        """The minimum delay before that, in seconds."""
        self._message = message

    def __str__(self) -> str:
        return f"{self.code}: {self._message}"


class RejectedError(ChatError):
    """The server has rejected a request."""

    def __init__(self, problem: Problem) -> None:
        super().__init__(problem.code, problem.detail or problem.title)
        self.args = (problem,)  # pickle calls the constructor with these, for example in a task queue
        self.problem = problem
        self.status, self.reason, self.detail = problem.status, problem.reason, problem.detail
        self.retryable = self.status >= HTTPStatus.INTERNAL_SERVER_ERROR or self.status in _TEMPORARY_STATUSES
        self.retry_after = problem.retry_after_ms / 1000


class UnreachableError(ChatError):
    """No node has answered, or something else has answered in its place. A change may still have been applied."""

    def __init__(self, message: str, retry_after: float = 0) -> None:
        super().__init__("unavailable", message)
        self.args = (message,)
        self.retryable, self.retry_after = True, retry_after


class SignedOutError(ChatError):
    """The client has no valid credentials, and cannot get any by itself."""

    def __init__(self, message: str) -> None:
        super().__init__("unauthenticated", message)
        self.args = (message,)
