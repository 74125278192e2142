package org.gatun.sim;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that turns logging off. It stays off after the test class, because other simulations may be running
 * concurrently.
 */
public final class DisableLoggingExtension implements BeforeAllCallback {
    @Override
    public void beforeAll(final ExtensionContext context) {
        SimLog.off();
    }
}
