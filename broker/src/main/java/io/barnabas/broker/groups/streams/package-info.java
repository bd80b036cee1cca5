/** Connects streams groups with the broker: their settings, and the creation of their internal topics. */
package io.barnabas.broker.groups.streams;
