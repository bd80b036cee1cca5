package io.barnabas.broker.tool.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import io.barnabas.broker.text.TextReader;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

/** Reads a file that an option names, in the encodings in which editors and shells save text. */
public final class TextFile {
    private static final int MAX_MIB = 64;
    private static final int MAX_BYTES = MAX_MIB << 20;

    private TextFile() {}

    /** Returns the text, or throws an exception with a sentence that names the file. */
    public static String read(String name) throws IOException {
        try (var in = Files.newInputStream(Path.of(name))) {
            return read(in, name);
        } catch (NoSuchFileException e) {
            throw new IOException("There is no file " + name + ".", e);
        } catch (AccessDeniedException e) {
            throw new IOException("You have no permission to read " + name + ".", e);
        } catch (FileSystemException e) {
            throw unreadable(name, e);
        }
    }

    private static IOException unreadable(String name, IOException cause) {
        return new IOException(name + " cannot be read: " + cause.getMessage() + ".", cause);
    }

    /** Reads a stream to its end. The name is for the errors. */
    public static String read(InputStream in, String name) throws IOException {
        byte[] bytes;
        try {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (IOException e) {
            throw unreadable(name, e);
        }
        if (bytes.length > MAX_BYTES) {
            throw new IOException(name + " is larger than the limit of " + MAX_MIB + " MiB.");
        }
        String text = decode(bytes);
        if (text.indexOf(0) >= 0) {
            throw new IOException(name + " is not text. Save it as UTF-8.");
        }
        // Files that were joined with cat have several marks.
        return text.replace(TextReader.BYTE_ORDER_MARK, "");
    }

    private static String decode(byte[] bytes) {
        // The ">" of Windows PowerShell writes UTF-16, with the mark in front.
        if (TextReader.hasUtf16Mark(bytes)) {
            return new String(bytes, UTF_16);
        }
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            return new String(bytes, Charset.forName("windows-1252"));
        }
    }
}
