/** What all deciders share: their result, their refusals, and the rules for names. */
package io.barnabas.metadata.controller.decision;
