// A member's uploader as a deterministic state machine: an event goes in, actions come out. It uses
// no clock, socket, file or thread.
//
//   Tick --> check the spool --> exchange notes with the peers --> next_step(), until Step::wait
//
// Steps follow only a round of notes, so the peers know of a writer before its objects exist. The
// phase says what this member's newest listing has shown:
//
//                  +--> no_history --- begin a history ---------------------------+
//                  |                                                              |
//   unlisted ------+--> diverged ----- begin a history ---------------------------+
//      ^           |                                                              |
//      |           +--> consistent <--> incomplete --> lost --- declare a loss ---+
//      |                                                                          |
//      +------------ a new epoch, also a peer's; or a jump of the clock <---------+
//
// Each listing may lead to `diverged` or `consistent`. Uploads need one of the three lower phases,
// and deletes need `consistent`.
#pragma once

#include <variant>

#include "common/log/log.h"
#include "common/result.h"
#include "server/backup/bucket/next_step.h"

namespace quorate::backup {

// ---- Events

struct Tick {};        // at the start, and then about every second
struct Stop {};        // the spool has the member's last changes; no Tick follows
struct NoteReceived {  // a peer's request; the response is UploadState::note()
  Note note;
};
struct RoundEnded {
  std::vector<Note> responses;
  bool is_complete = true;  // every peer has responded with a note
};
struct SpoolChecked {
  Result<SpoolState> spool;
};
struct Listed {
  Result<Review> review;
};
struct UploadBegan {  // comes before the object can be in the bucket
  Stored object;
};
struct ChangesUploaded {
  Result<std::optional<Stored>> object;  // nothing: the spool had no changes
  bool has_more = false;
};
struct SnapshotUploaded {
  Result<Stored> object;
};

using UploadEvent = std::variant<Tick, Stop, NoteReceived, RoundEnded, SpoolChecked, Listed,
                                 UploadBegan, ChangesUploaded, SnapshotUploaded>;

// ---- Actions. Each of the first five ends with one event, and is not repeated until then.

struct UploadActions {
  struct List {  // review() the history's listing; without a history, count those of the prefix
    Progress expected;
    Index checked_end;
  };
  struct Changes {  // those that continue `progress`
    Progress progress;
    std::vector<KnownStart> writers;  // see UploadState::writers()

    // The writer to name in an object that ends at `end`.
    [[nodiscard]] StartId writer_up_to(Index end) const;
  };
  struct Snapshot {
    Progress progress;
    Trigger trigger;
  };
  struct Remove {
    std::string history;
    Expired old;
    Index newest_snapshot;
  };

  std::optional<Note> send;         // to all peers
  std::optional<Note> check_spool;  // save the note, and drop the changes that the bucket has
  std::optional<List> list;
  std::optional<Changes> upload_changes;
  std::optional<Snapshot> upload_snapshot;
  std::optional<Remove> remove;
  bool discards_snapshots = false;  // free what failed uploads have left
  std::uint64_t failure_count = 0;  // to add to the metrics
  std::uint64_t gap_count = 0;
};

class UploadNode {
 public:
  // `saved` is the note from the spool.
  UploadNode(UploadPolicy policy, const Note& saved, const Observation& seen, Log log);

  [[nodiscard]] UploadActions step(const Observation& seen, UploadEvent event);
  [[nodiscard]] const UploadState& state() const { return state_; }

 private:
  void on(Tick);
  void on(Stop);
  void on(NoteReceived event);
  void on(RoundEnded event);
  void on(const SpoolChecked& event);
  void on(Listed event);
  void on(const UploadBegan& event);
  void on(const ChangesUploaded& event);
  void on(const SnapshotUploaded& event);

  void observe(const Observation& seen);
  [[nodiscard]] bool is_peer(const Note& note) const;
  void hear(const Note& peer, std::optional<Clock::Steady> asked_at);
  void learn(const Progress& progress);
  void add(const Job& upload, const Stored& object);
  void forget_listings();
  void compare_listing();
  // Returns true after a success.
  template <class T>
  bool finish(Job& job, const Result<T>& result);

  // False if the round's steps are over.
  bool take(Step step);
  void begin_history();
  void declare_loss();
  void skip_gap();

  UploadState state_;
  Log log_;
  UploadActions actions_;  // of the present step
};

}  // namespace quorate::backup
