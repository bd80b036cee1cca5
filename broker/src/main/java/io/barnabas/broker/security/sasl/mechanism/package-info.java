/** What a SASL mechanism does on the broker, and the mechanisms that check passwords: PLAIN and SCRAM. */
package io.barnabas.broker.security.sasl.mechanism;
