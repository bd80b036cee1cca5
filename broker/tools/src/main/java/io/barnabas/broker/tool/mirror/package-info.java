/**
 * What the commands that move another cluster here have in common. They reach clusters only through the typed calls of a
 * client, and time only through its clock, so that a simulation can run them.
 */
package io.barnabas.broker.tool.mirror;
