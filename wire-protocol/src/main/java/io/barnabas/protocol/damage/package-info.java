/** The words for damaged logs that brokers, the doctor and the commands share. */
package io.barnabas.protocol.damage;
