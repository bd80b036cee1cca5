/** The rules of the share coordinator, which stores for each share partition which records are done. */
package io.barnabas.broker.coordinator.share;
