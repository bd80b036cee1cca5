package io.barnabas.broker.tool;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.testing.HttpClientRule;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

/** The dependency rules of the tools. */
@Tag("lint")
class ToolsArchitectureTest {
    private static JavaClasses classes;

    @BeforeAll
    static void read() {
        classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages("io.barnabas.broker.tool", "io.barnabas.broker.migration");
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.barnabas.(**)").should().beFreeOfCycles().check(classes);
        slices().matching("io.barnabas.broker.(*)..").should().beFreeOfCycles().check(classes);
    }

    /** With so few dependencies, the tools start fast and work with any broker. */
    @Test
    void commandLineToolsDependOnTheProtocolOnly() {
        noClasses()
                .that()
                .resideInAnyPackage("..tool.command..", "..tool.script..", "..tool.terminal..")
                .should()
                .dependOnClassesThat(resideInAPackage("io.barnabas..")
                        .and(resideOutsideOfPackages(
                                "io.barnabas.protocol..",
                                "io.barnabas.broker.client..",
                                "io.barnabas.broker.schema..",
                                "io.barnabas.broker.text..",
                                "io.barnabas.broker.tool..")))
                .check(classes);
    }

    @Test
    void thereIsOneHttpClient() {
        HttpClientRule.check(classes);
    }

    /** The rehearsal exists to send raw requests, so that the JVM archives the classes that answer them. */
    @Test
    void toolsAndPageBuildNoRequests() {
        var request = nameMatching("io\\.barnabas\\.protocol\\.message\\.\\w+Request");
        var rule = noClasses()
                .that()
                .haveNameNotMatching(".*\\.tool\\.Rehearsal")
                .should()
                .callCodeUnitWhere(target(owner(request)))
                .orShould()
                .callMethodWhere(target(owner(type(Client.class))).and(target(nameMatching("ask.*|channel"))));
        rule.check(classes);
        rule.check(new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages("io.barnabas.broker.web"));
    }
}
