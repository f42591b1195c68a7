// The Helm chart's hook. It asks the members whether their StatefulSet may have a number of
// replicas (/readyz?replicas=N).
//
// The hook runs `quorate --version`, and passes its question in two variables. It is not a command,
// because the chart also runs images of earlier releases. They would refuse an unknown command, and
// so block every rollback.
#pragma once

namespace quorate::bootstrap {

// Does nothing without QUORATE_SCALE_CHECK_URL. Otherwise it asks every address of that URL about
// QUORATE_SCALE_CHECK_REPLICAS, and throws if a member refuses. A cluster that does not exist yet,
// or has no quorum, cannot refuse: the change may be its install or its repair.
void check_scale_if_asked();

}  // namespace quorate::bootstrap
