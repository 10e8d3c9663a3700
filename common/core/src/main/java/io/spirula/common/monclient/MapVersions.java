package io.spirula.common.monclient;

/** The newest and the oldest version of a map that the monitors have. Ceph: MMonGetVersionReply. */
public record MapVersions(long newest, long oldest) {}
