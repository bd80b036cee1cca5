/** The rules for the mirror of another cluster that need no other decider. */
package io.barnabas.metadata.controller.mirror;
