/** Keeps a broker's image of {@code _schemas-0} up to date, and stores the registry's decisions there (decision 75). */
package io.barnabas.broker.registry.store;
