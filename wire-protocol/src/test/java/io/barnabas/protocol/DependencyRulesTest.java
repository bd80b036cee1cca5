package io.barnabas.protocol;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

@Tag("lint")
class DependencyRulesTest {
    @Test
    void theProtocolDependsOnlyOnTheJdkAndTheCompressionCodecs() {
        var classes = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.barnabas.protocol");
        classes()
                .that()
                // The generator is only on the class path of the build.
                .resideOutsideOfPackage("io.barnabas.protocol.generator..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..", "io.barnabas.protocol..", "com.github.luben.zstd..", "net.jpountz..", "org.xerial..")
                .check(classes);
        noClasses()
                .that()
                .resideInAPackage("io.barnabas.protocol.wire..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.barnabas.protocol.message..", "io.barnabas.protocol.record..")
                .check(classes);
    }

    /** Subpackages count as packages of their own. */
    @Test
    void packagesHaveNoCycles() {
        var classes = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.barnabas.protocol");
        slices().matching("io.barnabas.(**)").should().beFreeOfCycles().check(classes);
    }
}
