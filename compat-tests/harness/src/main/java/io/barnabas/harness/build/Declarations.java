package io.barnabas.harness.build;

import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Finds what the compiler can see of a file when it compiles another: all but comments, bodies and private methods. */
final class Declarations {
    private final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
    private final StandardJavaFileManager files = javac.getStandardFileManager(null, null, UTF_8);

    String digestOf(Path file) throws IOException {
        // Maven reports syntax errors.
        var task = (JavacTask) javac.getTask(null, files, error -> {}, null, null, files.getJavaFileObjects(file));
        var unit = task.parse().iterator().next();
        var parts = new ArrayList<Object>();
        parts.add(unit.getPackageName());
        unit.getTypeDecls().forEach(type -> add(type, parts));
        var text = new StringBuilder(parts.toString());
        for (var imported : unit.getImports()) {
            var name = imported.getQualifiedIdentifier().toString();
            if (name.endsWith("*") || text.indexOf(name.substring(name.lastIndexOf('.') + 1)) >= 0) {
                text.append(imported);
            }
        }
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(text.toString().getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void add(Tree member, List<Object> parts) {
        if (member instanceof ClassTree type) {
            parts.addAll(List.of(type.getModifiers(), type.getKind(), type.getSimpleName(), type.getTypeParameters()));
            parts.add(type.getExtendsClause());
            parts.addAll(List.of(type.getImplementsClause(), type.getPermitsClause(), "{"));
            type.getMembers().forEach(inner -> add(inner, parts));
            parts.add("}");
        } else if (member instanceof MethodTree method && !isPrivateMethod(method)) {
            parts.addAll(List.of(method.getModifiers(), method.getTypeParameters(), method.getName()));
            parts.addAll(List.of("(", method.getParameters(), ")", method.getThrows()));
            parts.add(method.getReturnType());
            parts.add(method.getDefaultValue());
        } else if (member instanceof VariableTree field) {
            // With its value, which other classes may inline.
            parts.add(field);
        }
    }

    /** A private constructor counts, because it replaces the default one. */
    private static boolean isPrivateMethod(MethodTree method) {
        return method.getReturnType() != null
                && method.getModifiers().getFlags().contains(Modifier.PRIVATE);
    }
}
