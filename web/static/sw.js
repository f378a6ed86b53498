// The service worker for users who have no encrypted conversation.
import { work } from "./worker.js";

work();
