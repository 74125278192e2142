package org.gatun.engine;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Makes property tests repeatable by fixing their seed. Only the tier "full" draws fresh seeds. */
public final class FixedSeedHook implements AroundPropertyHook {
    /** Creates the hook. jqwik finds it with the service loader. */
    public FixedSeedHook() {}

    @Override
    public PropagationMode propagateTo() {
        return PropagationMode.ALL_DESCENDANTS;
    }

    @Override
    public PropertyExecutionResult aroundProperty(
            final PropertyLifecycleContext context, final PropertyExecutor property) {
        if (!"full".equals(System.getProperty("gatun.tier"))
                && context.attributes().seed().isEmpty()) {
            context.attributes().setSeed("1");
        }
        return property.execute();
    }
}
