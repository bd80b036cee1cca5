/** The ports of the schema registry: who may connect, and each principal's share. See decisions/0070. */
package io.barnabas.broker.registry.endpoint;
