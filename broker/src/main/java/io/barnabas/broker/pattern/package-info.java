/**
 * Compiles and matches the regular expressions of clients with bounded time, stack and memory (decisions/0032). Start
 * at {@link io.barnabas.broker.pattern.BoundedPattern}.
 */
package io.barnabas.broker.pattern;
