package io.barnabas.broker.pattern;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

import com.google.re2j.Pattern;

/**
 * The parts of RE2/J that are not public. It has no limits of its own, and only its parser knows for certain what an
 * expression means. If a new version renames one of these parts, every test of this package fails. Any thread.
 */
final class Re2Internals {
    private static final Method PARSE;
    private static final int DEFAULT_SYNTAX;
    private static final Field OPERATOR;
    private static final Field CHILDREN;
    private static final Field RUNES;
    private static final Field MIN;
    private static final Field MAX;
    private static final Field ENGINE;
    private static final Field PROGRAM;
    private static final Field CAPTURE_SLOTS;

    static {
        try {
            PARSE = opened(type("Parser").getDeclaredMethod("parse", String.class, int.class));
            DEFAULT_SYNTAX = field("RE2", "PERL").getInt(null);
            OPERATOR = field("Regexp", "op");
            CHILDREN = field("Regexp", "subs");
            RUNES = field("Regexp", "runes");
            MIN = field("Regexp", "min");
            MAX = field("Regexp", "max");
            ENGINE = field("Pattern", "re2");
            PROGRAM = field("RE2", "prog");
            CAPTURE_SLOTS = field("Prog", "numCap");
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("This version of RE2/J is not supported", e);
        }
    }

    private Re2Internals() {}

    /** A node of RE2/J's syntax tree, in which repetitions are not written out yet. */
    record SyntaxNode(Object regexp) {
        /** The name of a constant of {@code Regexp.Op}. */
        String operator() {
            return ((Enum<?>) read(OPERATOR, regexp)).name();
        }

        int childCount() {
            return ((Object[]) read(CHILDREN, regexp)).length;
        }

        SyntaxNode child(int index) {
            return new SyntaxNode(((Object[]) read(CHILDREN, regexp))[index]);
        }

        int literalLength() {
            return ((int[]) read(RUNES, regexp)).length;
        }

        int minCount() {
            return (Integer) read(MIN, regexp);
        }

        /** -1 if there is no upper limit. */
        int maxCount() {
            return (Integer) read(MAX, regexp);
        }
    }

    /** Parses as {@link Pattern#compile} does, and throws the same. */
    static SyntaxNode parse(String regex) {
        try {
            return new SyntaxNode(PARSE.invoke(null, regex, DEFAULT_SYNTAX));
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) e.getCause();
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    /**
     * Leaves room only for the bounds of the whole match. Each state of a match would otherwise have an array for all
     * groups, although nobody asks for them: 3,000 times {@code (a?)} would take 72 MB. Precondition: the pattern has
     * not been used.
     */
    static void dropCaptures(Pattern pattern) {
        try {
            CAPTURE_SLOTS.setInt(read(PROGRAM, read(ENGINE, pattern)), 2);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName(Pattern.class.getPackageName() + "." + name, false, Pattern.class.getClassLoader());
    }

    private static Field field(String type, String name) throws ReflectiveOperationException {
        return opened(type(type).getDeclaredField(name));
    }

    private static <T extends AccessibleObject> T opened(T member) {
        member.setAccessible(true);
        return member;
    }
}
