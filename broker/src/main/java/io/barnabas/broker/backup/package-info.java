/** Backups in the object store, and restores from them. Read {@code BackupRun} and {@code RestoreRun} first. */
package io.barnabas.broker.backup;
