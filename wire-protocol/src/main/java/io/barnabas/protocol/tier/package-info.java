/** What the controller, the brokers and the object store share about tiered logs. */
package io.barnabas.protocol.tier;
