package io.barnabas.storage.damage;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;

/** Tells the failures that concern one file from those of its disk. */
public final class FileDamage {
    private FileDamage() {}

    /** Whether a read has failed because a file is missing, or shorter than it was. */
    public static boolean caused(IOException failure) {
        return failure instanceof NoSuchFileException || failure instanceof EOFException;
    }
}
