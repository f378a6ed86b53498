import 'attempt.dart';
import 'credentials.dart';
import 'errors.dart';
import 'outbox.dart';
import 'scope.dart';
import 'store.dart';
import 'transport.dart';
import 'view_cache.dart';

/// Everything that belongs to the signed-in user. Nothing of it works after [scope] is cancelled, so nothing can reach the next user.
final class Account {
  Account._(this.transport, this.credentials, this._store) : scope = Scope(credentials.scope);

  final Transport transport;
  final Credentials credentials;
  final Scope scope;
  final StoreSection _store;
  late final outbox = Outbox(transport, credentials, _store.section('outbox'), scope);
  late final cache = ViewCache(_store.section('views'), credentials.user, scope);

  /// Reads the user's data, and starts to send their outbox.
  static Future<Account> open(Transport transport, Credentials credentials, StoreSection store) async {
    final account = Account._(transport, credentials, store.section(credentials.user));
    await account.cache.load();
    await account.outbox.load();
    account.scope.onCancel(() {
      // The user has lost access to what they have received. Their outbox waits for the next sign-in.
      if (account.scope.reason is SignedOutException) account._store.section('views').clear().ignore();
    });
    return account;
  }

  /// Makes an ordinary call as this user.
  Future<T> call<T>(Future<T> Function(Attempt) call, {Duration patience = callPatience}) {
    return transport.retry(scope, call, tokens: credentials, patience: patience);
  }

  /// Deletes the user's data, and revokes their credentials. Both are in the store's queue when this returns, ahead of any later sign-in.
  Future<bool> signOut() async {
    final isRevoked = !credentials.scope.isActive;
    scope.cancel(const SignedOutException());
    final cleared = _store.clear();
    final revoked = isRevoked ? Future.value(true) : credentials.revoke();
    await Future.wait([cleared, revoked]);
    return revoked;
  }
}
