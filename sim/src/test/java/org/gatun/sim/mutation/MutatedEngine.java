package org.gatun.sim.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * A class loader that reloads the engine, the simulator and the checker, with some engine classes replaced by mutants.
 * All other classes come from the parent.
 */
final class MutatedEngine extends ClassLoader {
    private static final List<String> RELOADED_PACKAGES = List.of("org.gatun.engine.", "org.gatun.sim.");

    private final Map<String, byte[]> replaced;

    /**
     * Creates a class loader.
     *
     * @param replaced the replacement class files by binary name; empty for the unmodified engine
     */
    MutatedEngine(final Map<String, byte[]> replaced) {
        super(MutatedEngine.class.getClassLoader());
        this.replaced = replaced;
    }

    /** Returns a function that simulates a seed with this engine and returns the failure found, or {@code null}. */
    @SuppressWarnings("unchecked")
    LongFunction<String> simulator(final Class<? extends LongFunction<String>> kind)
            throws ReflectiveOperationException {
        return (LongFunction<String>) loadClass(kind.getName()).getConstructor().newInstance();
    }

    /** Returns the method of a test that is named as {@code class#method}. */
    Method findTest(final String test) throws ClassNotFoundException {
        final String[] names = test.split("#");
        return Arrays.stream(loadClass(names[0]).getDeclaredMethods())
                .filter(candidate -> candidate.getName().equals(names[1]))
                .findAny()
                .orElseThrow(() -> new AssertionError("no such test: " + test));
    }

    /** Runs a test with this engine, and returns the first line of its first failure, or {@code null}. */
    String failureOf(final String test) throws ClassNotFoundException {
        final Method method = findTest(test);
        final SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectMethod(method.getDeclaringClass(), method))
                                .build(),
                        listener);
        return listener.getSummary().getFailures().stream()
                .map(failure ->
                        failure.getException().toString().lines().findFirst().orElseThrow())
                .findFirst()
                .orElse(null);
    }

    @Override
    protected Class<?> loadClass(final String name, final boolean resolve) throws ClassNotFoundException {
        if (RELOADED_PACKAGES.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            final Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            final byte[] bytes = bytes(name);
            return defineClass(name, bytes, 0, bytes.length);
        }
    }

    private byte[] bytes(final String name) throws ClassNotFoundException {
        final byte[] other = replaced.get(name);
        if (other != null) {
            return other;
        }
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (final IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
