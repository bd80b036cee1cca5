package io.barnabas.storage;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import io.barnabas.storage.runtime.SystemAccess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

@Tag("lint")
class DependencyRulesTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.barnabas.storage");

    @Test
    void storageNeedsOnlyTheJdkTheProtocolALoggerAndAHash() {
        ArchRuleDefinition.classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "io.barnabas.protocol..",
                        "io.barnabas.storage..",
                        "org.slf4j..",
                        "com.dynatrace.hash4j.hashing")
                .check(CLASSES);
    }

    /** Subpackages count as packages of their own. */
    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.barnabas.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void packagesFormLayers() {
        noClasses()
                .that()
                .resideInAPackage("..storage.file..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "..storage.index..",
                        "..storage.segment..",
                        "..storage.dir..",
                        "..storage.recovery..",
                        "..storage.log..",
                        "..storage.store..",
                        "..storage.producer..",
                        "..storage.epoch..")
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAnyPackage(
                        "..storage.index..",
                        "..storage.segment..",
                        "..storage.dir..",
                        "..storage.recovery..",
                        "..storage.retention..",
                        "..storage.producer..",
                        "..storage.epoch..",
                        "..storage.checkpoint..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("..storage.log..", "..storage.store..")
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAPackage("..storage.log..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("..storage.store..")
                .check(CLASSES);
    }

    @Test
    void onlyTheFilePackageUsesTheFileSystem() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..storage.file..")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.nio.file.Files")
                .check(CLASSES);
    }

    @Test
    void retentionDoesNoInputOrOutput() {
        noClasses()
                .that()
                .resideInAPackage("..storage.retention..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.io..", "java.nio..", "java.time..", "java.util.concurrent..")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .check(CLASSES);
    }

    /**
     * Classes get time, randomness and threads from their caller, so that a simulation can run the whole store in one
     * thread. These classes are exceptions:
     *
     * <ul>
     * <li>{@code runtime}: what a simulation replaces
     * <li>{@code DescriptorShortage}: a static limit for log lines
     * <li>{@code LogStoreConfig}: has random ids as its default
     * <li>{@code CompactionThreads}, {@code MoveThreads}: loops that wait. A simulation calls the compactor itself and
     * moves no logs
     * <li>{@code Parallel}: starts no thread for a single directory or log at a time
     * <li>{@code PendingFiles}: random names of temporary files, which no caller sees
     * <li>{@code SeededKeyHash}: secret seeds, which do not change what a compaction keeps
     * </ul>
     */
    @Test
    void timeRandomnessAndThreadsAreHandedIn() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..storage.runtime..")
                .and()
                .haveNameNotMatching(
                        ".*\\.(DescriptorShortage|LogStoreConfig(\\$.*)?|CompactionThreads|MoveThreads|Parallel|PendingFiles|SeededKeyHash)")
                .should()
                .accessTargetWhere(new SystemAccess())
                .check(CLASSES);
    }
}
