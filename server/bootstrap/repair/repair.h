// --auto-repair: a corrupt member keeps its files aside, and joins its cluster as a new member.
//
//   corruption --> stop --> give_up_data() --> exec --> finish_moving() --> rejoin() --> serve
//
// assessment.h has the rules, and set_aside.h the steps on the disk. The functions block, and throw
// std::runtime_error with a message.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/http/client.h"
#include "common/log/log.h"
#include "server/bootstrap/join/join.h"
#include "server/bootstrap/repair/assessment.h"
#include "server/config/config.h"
#include "server/datadir/corruption_error.h"
#include "server/datadir/layout.h"

namespace quorate::repair {

// For a member without the flag. Append it to a message without a full stop.
inline constexpr std::string_view kFlagAdvice =
    ". With --auto-repair, a cluster member moves its corrupt files aside and fetches a fresh copy "
    "from the other members";

struct Context {
  const config::Config& config;
  datadir::Layout place;
  http::ClientOptions peer_options;
  Log log;
};

// Asks the others once, and decides. The assessment `repair` also means that the cluster accepts
// the login of --join. Changes nothing, and throws nothing. Thread: any.
[[nodiscard]] Assessment assess(const Context& context, Facts facts);

// Fails unless this member could change the members of the cluster, through --join or at one of
// these URLs. Throws nothing. Thread: any.
[[nodiscard]] Status check_login(const config::Config& config, ClusterId cluster,
                                 const std::vector<std::string>& client_urls);

// Sets the files aside as soon as the others have a quorum. After bearable corruption it does not
// wait for that: it then leaves the files in place, so that the member can go on voting. It also
// leaves them if the corruption was unconfirmed, and the backend verifies. Requires: the member has
// stopped.
void give_up_data(const Context& context, const datadir::CorruptionError& corruption);

// True if the directory belongs to a repair, even if it has no WAL and no backend.
[[nodiscard]] bool has_note(const datadir::Layout& place);

// Call at every start, with or without the flag, before the data directory is opened.
void finish_moving(const config::Config& config, const datadir::Layout& place, const Log& log);

// Joins the cluster that the corrupt files were of. Waits for as long as that has no leader.
// Requires: has_note(), and the member has no data.
[[nodiscard]] join::Beginning rejoin(const Context& context);

}  // namespace quorate::repair
