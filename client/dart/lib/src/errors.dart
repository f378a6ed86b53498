import 'json.dart';
import 'models.dart';

/// The failure of a call or a view.
sealed class ChatException implements Exception {
  const ChatException(this.code, this.detail);

  /// One of the server's error codes, such as `forbidden`.
  final String code;

  /// An explanation in English, for developers.
  final String detail;

  @override
  String toString() => 'ChatException($code): $detail';
}

/// The server has rejected the request.
final class RejectedException extends ChatException {
  const RejectedException(super.code, super.detail, {required this.status, this.reason = '', this.args, this.retryAfter = .zero});

  /// The HTTP status.
  final int status;

  /// The specific cause, such as `slow_mode`, or an empty string.
  final String reason;

  /// The values that an explanation of [reason] needs.
  final ProblemArgs? args;

  /// How long to wait before trying again.
  final Duration retryAfter;

  /// Whether the same request can succeed later.
  bool get isTemporary => status >= 500 || const [408, 429, 499].contains(status);
}

/// No node has answered, or the client could not get a token. A change may still have been applied.
final class UnreachableException extends ChatException {
  const UnreachableException(String detail) : super('unavailable', detail);
}

/// Nobody is signed in, or the session has ended.
final class SignedOutException extends ChatException {
  const SignedOutException() : super('unauthenticated', 'the user is signed out; sign in first');
}

/// The client was closed before the call had finished.
final class ClosedException extends ChatException {
  const ClosedException() : super('canceled', 'the client has been closed');
}

RejectedException rejectionFromJson(Json json) {
  final Problem(:code, :title, :detail, :status, :reason, :args, :retryAfterMs) = Problem.fromJson(json);
  final retryAfter = Duration(milliseconds: retryAfterMs);
  return RejectedException(code, detail.isEmpty ? title : detail, status: status, reason: reason, args: args, retryAfter: retryAfter);
}

Json rejectionToJson(RejectedException e) => Problem(code: e.code, status: e.status, title: e.detail, type: '', reason: e.reason, args: e.args).toJson();
