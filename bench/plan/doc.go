// Package plan implements the capacity model. From the number of daily users and their behavior, it estimates the
// required Raft groups, nodes, disk space, memory and connections, and whether the background jobs keep their deadlines.
//
// The model uses figures that chatbench measured on one machine (figures.json), and never contacts a cluster.
// chatbench calibrate and chatbench scale measure the figures and check the predictions. [Formulas] lists the formulas. Numbers of
// machines and cores are rounded up, every share is between 0 and 1, and field names include their unit.
package plan
