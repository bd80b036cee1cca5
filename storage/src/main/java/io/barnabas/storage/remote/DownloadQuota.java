package io.barnabas.storage.remote;

/** Limits the rate at which a {@link PartCache} downloads. Its methods do not block. */
public interface DownloadQuota {
    /** Whether downloads must wait. */
    boolean isExhausted();

    /** Counts a download that begins. If that exhausts the quota, the task runs later, when it allows more. */
    void take(int bytes, Runnable resume);
}
