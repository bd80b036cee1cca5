/** The handlers of our own APIs for backups and restores. */
package io.barnabas.broker.handler.backup;
