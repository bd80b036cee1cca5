package io.barnabas.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

/** The layers of architecture.md. An entry includes the subpackages that have no entry of their own. */
final class LayerTable implements SliceAssignment {
    private static final String ROOT = "io.barnabas.broker";

    private final Map<String, Integer> rowsByPackage = new HashMap<>(Map.of(ROOT, 0));

    LayerTable(Path file) throws IOException {
        var page = Files.readString(file);
        var section = page.substring(page.indexOf("## Layers of the server"), page.indexOf("## Threads"));
        var cell = Pattern.compile("\\| `([^|]*)` \\|").matcher(section);
        for (int row = 1; cell.find(); row++) {
            for (var name : cell.group(1).split("`, `", -1)) {
                rowsByPackage.put(ROOT + "." + name, row);
            }
        }
    }

    boolean leadsUpward(Dependency use) {
        return isOfServer(use.getTargetClass()) && rowOf(use.getTargetClass()) < rowOf(use.getOriginClass());
    }

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
        return isOfServer(type) ? SliceIdentifier.of(entryOf(type)) : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
        return "the entries of the table of layers";
    }

    private static boolean isOfServer(JavaClass type) {
        return type.getPackageName().startsWith(ROOT);
    }

    private int rowOf(JavaClass type) {
        return rowsByPackage.get(entryOf(type));
    }

    private String entryOf(JavaClass type) {
        var name = type.getPackageName();
        while (!rowsByPackage.containsKey(name)) {
            name = name.substring(0, name.lastIndexOf('.'));
            assertNotEquals(ROOT, name, () -> "architecture.md gives no layer to " + type.getPackageName());
        }
        return name;
    }
}
