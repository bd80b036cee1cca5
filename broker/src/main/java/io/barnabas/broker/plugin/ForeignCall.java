package io.barnabas.broker.plugin;

/** A method or a constructor of a {@link ForeignClass}. */
@FunctionalInterface
public interface ForeignCall {
    /**
     * Calls it.
     *
     * @param arguments for a method that is not static, its object comes first
     * @throws PluginException with whatever was thrown as its cause
     */
    Object call(Object... arguments);
}
