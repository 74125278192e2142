package org.gatun.test.packaging;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;

/** Builds Debian packages for installation into an {@link OverlayRootFilesystem}. */
public final class DebianPackageBuilder {
    /**
     * Script that repacks installed packages into the directory given as its first argument, since there may be no
     * network to download them from.
     */
    private static final String REPACK = """
        directory=$1; shift
        for package; do
          mkdir -p /repack/DEBIAN && cd /repack || exit
          dpkg-query -L "$package" | while read -r path; do
            if [ -d "$path" ]; then mkdir -p ".$path"; elif [ -e "$path" ]; then cp -dp "$path" ".$path"; fi
          done
          dpkg-query -s "$package" | grep -E '^(Package|Version|Architecture|Maintainer|Depends|Recommends|Description):' >DEBIAN/control
          for file in conffiles preinst postinst prerm postrm; do
            cp "/var/lib/dpkg/info/$package.$file" DEBIAN/$file 2>/dev/null || true
          done
          dpkg-deb -Znone --build /repack "$directory/$package.deb" && rm -r /repack || exit
        done
        """;

    /**
     * Script that builds the package under umask 077, to check that owner-only permissions of the sources do not leak
     * into it.
     */
    private static final String BUILD = """
        umask 077; rm -rf "$2/sources" && mkdir -p "$2" && cp -R "$0/packaging" "$2/sources" &&
          GATUN_PACKAGE_COMPRESSION=none "$2/sources/package.sh" "$1" "$2" deb
        """;

    private static String shared;

    private DebianPackageBuilder() {}

    /** Builds the Gatun package from this checkout and returns its path. */
    public static String buildGatun(final Path directory) {
        // Compression is off, because the best compression takes a minute.
        return CommandRunner.run(
                        "sh",
                        "-c",
                        BUILD,
                        CheckoutPaths.root().toString(),
                        CheckoutPaths.gatund().getParent().getParent().toString(),
                        directory.toString())
                .orThrow()
                .output()
                .lines()
                .toList()
                .getLast();
    }

    /** Returns the path of a Gatun package that all tests of this JVM share, and builds it at the first call. */
    static synchronized String shared() {
        if (shared == null) {
            final Path directory = CheckoutPaths.work("package-shared");
            CommandRunner.run("find", directory.toString(), "-name", "*.deb", "-delete")
                    .orThrow();
            shared = buildGatun(directory);
        }
        return shared;
    }

    /**
     * Converts Debian's corosync package to the layout of Proxmox VE, and returns the new package's path. It has no
     * {@code corosync.conf} and no init script, and its unit is skipped until a cluster is configured.
     */
    static String withProxmoxLayout(final String corosync) {
        final String converted = corosync.replaceFirst("\\.deb$", "-pve.deb");
        CommandRunner.run("sh", "-ec", """
            rm -rf "$1.d"; dpkg-deb -R "$0" "$1.d"; cd "$1.d"
            rm etc/corosync/corosync.conf etc/init.d/corosync
            sed -i '/corosync.conf/d; /init.d/d' DEBIAN/conffiles
            sed -i '/^Description=/a ConditionPathExists=/etc/corosync/corosync.conf' $(find . -name corosync.service)
            dpkg-deb -Znone --build . "$1"
            """, corosync, converted).orThrow();
        return converted;
    }

    /** Repacks the named packages that are installed on this machine and returns their paths. */
    static List<String> repackInstalled(final Path directory, final String... names) {
        final List<String> command = new ArrayList<>(List.of("sh", "-c", REPACK, "repack", directory.toString()));
        command.addAll(List.of(names));
        try (OverlayRootFilesystem root =
                new OverlayRootFilesystem(directory.getParent().getFileName() + "-repacked")) {
            root.run(command.toArray(String[]::new)).orThrow();
        }
        return Stream.of(names)
                .map(name -> directory.resolve(name + ".deb").toString())
                .toList();
    }
}
