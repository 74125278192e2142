package org.gatun.engine.runtime;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.engine.config.parser.TextFiles;

/** Notices that an upgrade or a reinstallation has replaced the engine's jar. Immutable; all methods may block on the disk. */
public final class Installation {
    private static final Pattern JAR = Pattern.compile("gatun-engine-(\\S+)\\.jar");
    /** Not the time of the last change of the inode, which a new hard link changes too. */
    private static final String IDENTITY = "unix:fileKey,size,lastModifiedTime";

    private final Path jar;
    private final Map<String, Object> identity;

    Installation(final Path jar) throws IOException {
        this.jar = jar;
        identity = Files.readAttributes(jar, IDENTITY);
    }

    /** Returns the installation from which this process runs, or empty if its class path has no such jar. */
    static Optional<Installation> ofThisProcess() {
        final Optional<Path> jar = Stream.of(
                        System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> JAR.matcher(new File(entry).getName()).matches())
                .map(Path::of)
                .findFirst();
        try {
            return jar.isEmpty() ? Optional.empty() : Optional.of(new Installation(jar.get()));
        } catch (final IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the version of the running code. */
    public static String runningVersion() {
        final Properties properties = new Properties();
        try (InputStream in = Installation.class.getResourceAsStream("daemon/version.properties")) {
            properties.load(in);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty("version");
    }

    /** Returns the version that has replaced the jar, which may be the same, or {@code none}; or empty if the jar is still there. */
    Optional<String> replacement() {
        try {
            if (identity.equals(Files.readAttributes(jar, IDENTITY))) {
                return Optional.empty();
            }
        } catch (final NoSuchFileException e) {
            // Another version has another name.
        } catch (final IOException e) {
            return Optional.empty();
        }
        final Matcher listed = JAR.matcher(TextFiles.readOrEmpty(jar.resolveSibling("classpath")));
        return Optional.of(listed.find() ? listed.group(1) : "none");
    }
}
