package io.barnabas.storage.damage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.NoSuchFileException;

import io.barnabas.storage.file.DescriptorShortage;

/** Tells the failures that concern one file from those of its disk. */
public final class FileDamage {
    private FileDamage() {}

    /** Whether a read has failed because a file is missing, or shorter than it was. */
    public static boolean caused(IOException failure) {
        return failure instanceof NoSuchFileException || failure instanceof EOFException;
    }

    /** Whether a read has failed in the disk, and not because its path or a descriptor is gone. */
    public static boolean mayPass(IOException failure) {
        return !caused(failure)
                && !(failure instanceof ClosedChannelException)
                && !DescriptorShortage.caused(failure)
                && !String.valueOf(failure.getMessage()).contains("Not a directory");
    }
}
