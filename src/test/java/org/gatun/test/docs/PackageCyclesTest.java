package org.gatun.test.docs;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the packages of each module have no dependency cycle, and that a store's roles are separate, as docs/ARCHITECTURE.md states. */
final class PackageCyclesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "native-bindings",
                "ipc-shm",
                "engine",
                "sim",
                "client",
                "replica",
                "embedded",
                "coordination",
                "tools"
            })
    void shouldHaveNoPackageCycle(final String module) {
        final Path directory = CheckoutPaths.root().resolve(module).resolve("target/classes");
        final JavaClasses classes = new ClassFileImporter().importPath(directory);
        assertTrue(classes.size() > 0, directory::toString);
        slices().matching("org.(**)").should().beFreeOfCycles().check(classes);
    }

    @Test
    void shouldKeepTheServerOfAStoreOutOfItsClient() {
        final JavaClasses classes =
                new ClassFileImporter().importPath(CheckoutPaths.root().resolve("coordination/target/classes"));
        noClasses()
                .that()
                .resideOutsideOfPackage("..coordination.server")
                .and()
                .haveNameNotMatching(".*\\.StoreServer(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.gatun\\.coordination\\.(server\\.|StoreServer).*")
                .check(classes);
        noClasses()
                .that()
                .resideInAnyPackage("..coordination.server", "..coordination.wire", "..coordination.runtime")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.gatun.coordination", "..coordination.client")
                .check(classes);
    }
}
