package io.barnabas.broker.pattern;

import io.barnabas.broker.pattern.Re2Internals.SyntaxNode;

/**
 * An upper bound of the program to which RE2/J compiles a syntax tree.
 *
 * @param steps all instructions. They take the memory, and a match may run each of them for each character
 * @param branches the instructions that read no character. A match follows them by recursion
 */
record ProgramSize(long steps, long branches) {
    private static final int MAX_DEPTH = 1_000;

    /** Far above every limit, and far below an overflow. */
    private static final long LARGEST = Integer.MAX_VALUE;

    static ProgramSize of(SyntaxNode root) throws RefusedPatternException {
        return of(root, 0);
    }

    private static ProgramSize of(SyntaxNode node, int depth) throws RefusedPatternException {
        if (depth > MAX_DEPTH) {
            throw new RefusedPatternException("its parts are nested more than " + MAX_DEPTH + " deep");
        }
        return switch (node.operator()) {
            case "LITERAL" -> new ProgramSize(node.literalLength(), 0);
            case "CHAR_CLASS", "ANY_CHAR", "ANY_CHAR_NOT_NL" -> new ProgramSize(1, 0);
            case "CONCAT" -> ofChildren(node, depth);
            case "ALTERNATE" -> ofChildren(node, depth).plusBranches(node.childCount() - 1);
            case "PLUS", "QUEST" -> ofChildren(node, depth).plusBranches(1);
            case "STAR", "CAPTURE" -> ofChildren(node, depth).plusBranches(2);
            case "REPEAT" -> ofChildren(node, depth).repeated(node.minCount(), node.maxCount());
            // Anchors, and the expressions that match nothing or the empty text.
            default -> new ProgramSize(1, 1);
        };
    }

    private static ProgramSize ofChildren(SyntaxNode node, int depth) throws RefusedPatternException {
        long steps = 0;
        long branches = 0;
        for (int i = 0; i < node.childCount(); i++) {
            var child = of(node.child(i), depth + 1);
            steps += child.steps;
            branches += child.branches;
        }
        return new ProgramSize(Math.min(steps, LARGEST), Math.min(branches, LARGEST));
    }

    private ProgramSize repeated(int min, int max) {
        int copies = Math.max(1, Math.max(min, max));
        int optional = max < 0 ? 2 : max - min;
        return new ProgramSize(steps * copies, branches * copies).plusBranches(max == 0 ? 1 : optional);
    }

    private ProgramSize plusBranches(int count) {
        return new ProgramSize(steps + count, branches + count);
    }
}
