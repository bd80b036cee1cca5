/** What the commands and the controller must agree on about the jobs that move replicas. */
package io.barnabas.protocol.move;
