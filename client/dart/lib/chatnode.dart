/// A client for chatnode. Start with [ChatClient].
library;

import 'src/client.dart';

export 'src/client.dart' show ChatClient;
export 'src/errors.dart' show ChatException, ClosedException, RejectedException, SignedOutException, UnreachableException;
export 'src/file_store.dart' show FileStore;
export 'src/live_view.dart' show LiveView, ViewState;
export 'src/models.dart' hide Grant, LiveEvent, Me, PresenceList, Problem, Typing, User;
export 'src/observable.dart' show Observable;
export 'src/outbox.dart' show OutgoingMessage;
export 'src/store.dart' show ChatStore, MemoryStore;
