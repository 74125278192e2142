package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.gatun.test.hosts.CheckoutPaths;
import org.junit.jupiter.api.Test;

/** Importing the BOM must not change the version of any other library, such as Spring Boot's Jackson. */
class BomTest {
    private static List<String> find(final String file, final String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(CheckoutPaths.root().resolve(file)))
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
    }

    @Test
    void shouldManageOnlyTheArtifactsOfThisRelease() throws IOException {
        assertEquals(List.of(), find("bom/pom.xml", "(<parent>|<scope>import)"));
        assertEquals(List.of("org.gatun"), find("bom/pom.xml", "<dependency>\\s*<groupId>(.*?)<"));
        final String version = "(?m)^  <version>(.*)<";
        assertEquals(find("pom.xml", version), find("bom/pom.xml", version));
    }

    @Test
    void shouldDocumentTheVersionOfRocksDbInstead() throws IOException {
        final List<String> version = find("pom.xml", "<rocksdb.version>(.*)<");
        assertEquals(version, find("docs/JAVA.md", "rocksdbjni(?::|</artifactId>\\s*<version>)([0-9.]+)"));
        assertEquals(version, find("docs/GROUPS.md", "rocksdbjni:([0-9.]+)"));
    }
}
