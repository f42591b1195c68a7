// Moves a member's corrupt files aside. No file of the WAL or the backend is changed or deleted.
// KEPT is member/kept-damaged-N. KEPT_LOG is KEPT/wal or, if the WAL lies elsewhere,
// WAL/kept-damaged-N. So no rename leaves member/ or WAL/, and each may be a mount point.
//
//   step                                           after a crash
//   1 make WAL/kept-damaged-N, if it is needed     | The member has its files, and the next start
//   2 write the note under a temporary name        | decides again.
//   3 rename the note to member/repair-moving =====================================================
//   4 copy the note to KEPT/report.json            | The next start goes on at step 4, whatever
//   5 move the WAL, then the backend               | its flags say.
//   6 rename the note to member/repair-joining ====================================================
//   7 join under a new identity                    | Files are the new identity's. Without any,
//   8 serve, and delete the note                   | the member joins, whatever its flags say.
//
// Each step is durable before the next begins. All functions require that the caller holds
// DIR/LOCK; those that move files also require that nobody has the WAL open.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "common/fs/disk.h"
#include "common/id.h"
#include "common/result.h"
#include "server/datadir/layout.h"

namespace quorate::repair {

struct Note {
  ClusterId cluster{};
  MemberId member{};                     // the identity that was given up
  std::vector<std::string> peer_urls{};  // of the others
  std::string finding{};                 // for the operator
  bool has_log_apart = false;            // no rename leads from the WAL's directory to member/
  unsigned number = 0;                   // N; begin_repair() chooses it
};

// Steps 1 to 6.
[[nodiscard]] Status begin_repair(Disk& disk, const datadir::Layout& place, Note note);
// Call at every start, before anything reads the WAL or the backend. Does what is left of steps 4
// to 6, and returns the note of the repair that is under way, if any.
[[nodiscard]] Result<std::optional<Note>> resume_repair(Disk& disk, const datadir::Layout& place);
// Step 8. Does nothing if no repair is under way.
[[nodiscard]] Status end_repair(Disk& disk, const datadir::Layout& place);

// True from step 3 to step 8. Needs no lock.
[[nodiscard]] Result<bool> is_under_way(Disk& disk, const datadir::Layout& place);

[[nodiscard]] std::filesystem::path kept_dir(const datadir::Layout& place, unsigned number);
// The N of the repairs that still have files here, in ascending order.
[[nodiscard]] Result<std::vector<unsigned>> kept_numbers(Disk& disk, const datadir::Layout& place);
// The identities that earlier repairs gave up, as far as their reports are readable.
[[nodiscard]] std::vector<MemberId> former_identities(Disk& disk, const datadir::Layout& place);

}  // namespace quorate::repair
