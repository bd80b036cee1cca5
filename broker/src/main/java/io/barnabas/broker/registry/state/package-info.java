/** The records of the topic {@code _schemas}, and the immutable image that they add up to. No schema is parsed here. */
package io.barnabas.broker.registry.state;
