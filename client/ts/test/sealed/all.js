// Runs these tests in one process, which takes much less processor time than one for each file.
import "./vectors.test.js";
import "./units.test.js";
import "./talk.test.js";
import "./opening.test.js";
import "./devices.test.js";
import "./liars.test.js";
import "./stores.test.js";
