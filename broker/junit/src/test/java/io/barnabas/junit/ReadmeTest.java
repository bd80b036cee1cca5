package io.barnabas.junit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReadmeTest {
    @Test
    void theExampleInTheReadmeIsTheOneThatRuns() throws IOException {
        var source = Files.readString(Path.of("src/test/java/io/barnabas/junit/OrdersTest.java"));
        var example = source.substring(source.indexOf("@WithBarnabas"));
        var manual = Files.readString(Path.of("../../docs/reference/junit.md"));
        assertTrue(manual.contains("\n" + example + "```"), example);
    }

    @Test
    void eachRecipeForFailuresIsPartOfATest() throws IOException {
        var tests = new StringBuilder();
        for (var file : List.of(
                "src/test/java/io/barnabas/junit/FailureRecipesTest.java",
                "src/test/java/io/barnabas/junit/ClusterFailureRecipesTest.java",
                "src/it/spring-boot/src/test/java/example/PaymentsTest.java",
                "../../compat-tests/src/test/python/failure_recipes.py")) {
            tests.append(withoutBlanks(Files.readString(Path.of(file))));
        }
        var guide = Files.readString(Path.of("../../docs/guides/test-failures.md"));
        var recipes = Pattern.compile("(?s)```(?:java|python)\\R(.*?)```")
                .matcher(guide)
                .results()
                .map(block -> block.group(1))
                .toList();
        assertFalse(recipes.isEmpty());
        recipes.forEach(recipe -> assertTrue(tests.indexOf(withoutBlanks(recipe)) >= 0, recipe));
    }

    private static String withoutBlanks(String code) {
        return code.replaceAll("\\s", "");
    }
}
