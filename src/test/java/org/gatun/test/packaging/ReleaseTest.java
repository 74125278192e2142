package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xml.sax.InputSource;

/** Runs {@code bin/release} with a throwaway key, on a commit of the working tree in a repository of its own. */
@Tag("interop")
@Tag("full")
@Tag("busy")
@Tag("packages")
@Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReleaseTest {
    private static final Path DIRECTORY = CheckoutPaths.work("signed-release");
    private static final Path RELEASE = DIRECTORY.resolve("checkout/target/release");
    private static final String URL = "https://example.org/gatun";
    /** Has characters that are special in XML and to sed, and one outside ASCII. */
    private static final String NAME = "Zoë & Co/Example";

    private static final String PROLOGUE = """
        export GNUPGHOME=$PWD/gnupg GATUN_PACKAGE_COMPRESSION=none
        release=$PWD/checkout/target/release url=$1 name=$(cat name)
        """;
    private static final String CONSUMER = """
        <project xmlns="http://maven.apache.org/POM/4.0.0">
          <modelVersion>4.0.0</modelVersion>
          <groupId>org.example</groupId><artifactId>consumer</artifactId><version>1</version>
          <properties><maven.compiler.release>25</maven.compiler.release></properties>
          <repositories><repository>
            <id>release</id><url>%s</url><releases><checksumPolicy>fail</checksumPolicy></releases>
          </repository></repositories>
          <dependencyManagement><dependencies><dependency>
            <groupId>org.gatun</groupId><artifactId>gatun-bom</artifactId><version>%s</version>
            <type>pom</type><scope>import</scope>
          </dependency></dependencies></dependencyManagement>
          <dependencies>
            %s
          </dependencies>
          <build><plugins>
            <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
            <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
            <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
          </plugins></build>
        </project>
        """;

    /** That of the tag, and not of the POM. */
    private static final String VERSION = "1.2.3";

    /** The published artifacts, except for the BOM. */
    private static List<String> libraries;

    @BeforeAll
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    static void build() throws IOException {
        TestPrerequisite.require(
                TestPrerequisite.ROOT,
                TestPrerequisite.NAMESPACES,
                TestPrerequisite.ASCIIDOCTOR,
                TestPrerequisite.PACKAGE_TOOLS,
                TestPrerequisite.RELEASE_TOOLS);
        Files.writeString(DIRECTORY.resolve("name"), NAME);
        run("""
            rm -rf ./*/; mkdir checkout; mkdir -m 700 gnupg
            gpg --batch --passphrase '' --quick-generate-key 'Throwaway <key@example.org>' ed25519 sign
            tar -C "$0" -c --exclude=target --exclude=.git . | tar -C checkout -x
            cd checkout; git init -q; git add -A
            git -c user.name=Test -c user.email=test@example.org -c commit.gpgSign=false commit -qm test
            git tag v1.2.3-rc1; git tag v1.2.3
            bin/release --url="$url" --name="$name" --email=maintainer@example.org --key=key@example.org
            """);
        libraries = run("ls \"$release/maven/org/gatun\" | grep -vx gatun-bom")
                .lines()
                .toList();
    }

    @AfterAll
    static void stopGpgAgent() {
        CommandRunner.run("sh", "-c", "gpgconf --homedir \"$0/gnupg\" --kill gpg-agent", DIRECTORY.toString());
    }

    /** Runs a script in the work directory. {@code $0} is the checkout under test. */
    private static CommandRunner.Result attempt(final String script) {
        final List<String> command = List.of(
                "env",
                "-C",
                DIRECTORY.toString(),
                "JAVA_HOME=" + System.getProperty("java.home"),
                "bash",
                "-ec",
                PROLOGUE + script,
                CheckoutPaths.root().toString(),
                URL);
        return CommandRunner.run(command, "", Duration.ofMinutes(25));
    }

    private static String run(final String script) {
        return attempt(script).orThrow().output();
    }

    /** Returns the text of an element of a POM, given as a path of names below the root. */
    private static String xpath(final Path pom, final String path) throws XPathExpressionException {
        return XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                        "/*/" + path.replaceAll("\\w+", "*[local-name()='$0']"),
                        new InputSource(pom.toUri().toString()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --name=A                                                           | missing --url --email --key
        --url=example.org --name=A --email=a@example.org --key=K           | --url is not a plain https URL
        --url=$url --name=A --email=a@example.org --key=absent@example.org | cannot sign with --key=absent@example.org
        --url=$url --name=A --email=a@example.org --key=key@example.org    | uncommitted changes
        """)
    void shouldRefuseToStart(final String options, final String message) {
        final CommandRunner.Result result = attempt(
                "copy=$(mktemp -dp .); git clone -q checkout $copy; touch $copy/new; $copy/bin/release " + options);
        assertEquals(2, result.status(), result::output);
        assertTrue(result.output().contains(message), result::output);
    }

    /** The rebuild has no key, and another path, time, time zone, locale and umask. One file is altered as a control. */
    @Test
    void shouldReproduceEveryFileExceptAnAlteredOne() {
        final String altered = "gatun-" + VERSION + "-linux-*.cdx.json";
        final CommandRunner.Result result = attempt("""
            cp -R "$release" altered; echo >>$(echo altered/%s)
            umask 077; git clone -q checkout clone
            GNUPGHOME=/nonexistent TZ=Asia/Tokyo LC_ALL=C clone/bin/release --verify=altered
            """.formatted(altered));
        assertEquals(1, result.status(), result::output);
        assertTrue(result.output().matches("(?s).*\nFiles [^\n]*\\.cdx\\.json differ\n.*"), result::output);
        run("diff -r -x '*.asc' -x '*-central.zip' \"$release\" clone/target/rebuild");
    }

    @Test
    void shouldSignTheChecksumsOfAllPackages() {
        final String checked = run("cd \"$release\"; gpg --verify SHA256SUMS.asc SHA256SUMS; sha256sum -c SHA256SUMS");
        for (final String name : List.of(".deb: OK", ".rpm: OK", "-linux-", "-oci-", ".cdx.json: OK", ".jar: OK")) {
            assertTrue(checked.contains(name), checked);
        }
    }

    @Test
    void shouldDescribeThePackagesForDpkgAndRpm() {
        final String expected = "%s %s <maintainer@example.org> %s".formatted(VERSION.replace('-', '~'), NAME, URL);
        assertEquals(
                expected, run("dpkg-deb -W --showformat='${Version} ${Maintainer} ${Homepage}' \"$release\"/*.deb"));
        assertEquals(expected, run("rpm -qp --qf '%{VERSION} %{PACKAGER} %{URL}' \"$release\"/*.rpm"));
    }

    /** The rules are those of https://central.sonatype.org/publish/requirements/. */
    @Test
    void shouldMeetTheRulesOfMavenCentral() throws XPathExpressionException, IOException {
        final List<String> poms = run("""
            mkdir bundle; cd bundle; "$JAVA_HOME/bin/jar" -xf "$release"/*-central.zip; diff -r . "$release/maven"
            for pom in org/gatun/*/*/*.pom; do
              files=$pom
              if [[ $pom != */gatun-bom/* ]]; then
                files+=" $(echo ${pom%.pom}{,-sources,-javadoc}.jar)"
                grep -qa '[.]java' ${pom%.pom}-sources.jar; grep -qa index.html ${pom%.pom}-javadoc.jar
              fi
              for file in $files; do
                gpgv -q --keyring "$GNUPGHOME/pubring.kbx" $file.asc $file 2>/dev/null
                for hash in md5 sha1; do echo "$(cat $file.$hash)  $file" | ${hash}sum -c --quiet; done
              done
              echo "$PWD/$pom"
            done
            """).lines().toList();
        assertEquals(libraries.size() + 1, poms.size(), poms::toString);
        for (final String name : poms) {
            final Path pom = Path.of(name);
            assertEquals("org.gatun", xpath(pom, "groupId"), name);
            assertEquals(VERSION, xpath(pom, "version"), name);
            assertEquals(URL, xpath(pom, "url"), name);
            assertEquals(URL, xpath(pom, "scm/url"), name);
            assertEquals("scm:git:" + URL, xpath(pom, "scm/connection"), name);
            assertEquals(NAME, xpath(pom, "developers/developer/name"), name);
            for (final String path : List.of("name", "description", "licenses/license/name", "licenses/license/url")) {
                assertFalse(xpath(pom, path).isBlank(), name + ": " + path);
            }
            assertEquals("", xpath(pom, "parent"), name);
        }
    }

    @Test
    void shouldIncludeTheLicenceInTheJars() {
        assertEquals("", run("""
            for jar in "$release"/maven/org/gatun/*/*/*.jar; do
              [[ $jar = *-javadoc.jar ]] || grep -qa META-INF/LICENSE "$jar" || echo "$jar"
            done
            """));
    }

    /** The project's local repository shares the downloads of the user's, except for any artifacts of Gatun. */
    @Test
    void shouldBuildAndRunTheExamplesAsASeparateProject() throws IOException {
        final String dependencies = libraries.stream()
                .map("<dependency><groupId>org.gatun</groupId><artifactId>%s</artifactId></dependency>"::formatted)
                .collect(Collectors.joining());
        Files.writeString(
                Files.createDirectories(DIRECTORY.resolve("consumer")).resolve("pom.xml"),
                CONSUMER.formatted(RELEASE.resolve("maven").toUri(), VERSION, dependencies));
        final String output = run("""
            cd consumer; mkdir -p .mvn src repository/org; cp -R "$0/examples/src/main" src
            shopt -s extglob nullglob
            for path in ~/.m2/repository/{!(org),org/!(gatun)}; do ln -s "$path" "repository/${path#*/.m2/repository/}"; done
            mvn -B -q -Dmaven.repo.local="$PWD/repository" compile dependency:copy-dependencies
            unshare --net sh -ec 'ip link set lo up; "$JAVA_HOME/bin/java" --enable-native-access=ALL-UNNAMED \\
              -cp "target/classes:target/dependency/*" org.gatun.examples.SmallCluster'
            """);
        assertTrue(output.contains("node 2 counts 2"), output);
    }
}
