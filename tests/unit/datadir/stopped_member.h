// The directory of a single member that was restored from a sample snapshot.
#pragma once

#include <doctest/doctest.h>

#include "server/datadir/corruption_error.h"
#include "server/datadir/etcd/export_member.h"
#include "server/v2store/store.h"
#include "server/wal/new_log.h"
#include "tests/unit/datadir/received_state.h"
#include "tests/unit/datadir/sample_snapshot.h"

namespace quorate::datadir::testing {

// Its backend is at entry 1 of term 1.
struct StoppedMember : Directory {
  explicit StoppedMember(const std::string& snapshot = SampleSnapshot{}.with_hash()) {
    write_file(dir.file("snapshot.db"), snapshot);
    REQUIRE(restore_to(place).has_value());
  }

  Status restore_to(const Layout& target) const {
    SnapshotImport request = import_into(dir, dir.file("snapshot.db"));
    request.place = target;
    return import_snapshot(request, system_clock, Log{});
  }

  void add_to_wal(std::vector<raft::Entry> entries, raft::HardState state = {Term{2}, {}, Index{1}},
                  std::optional<raft::SnapshotMeta> snapshot = {}) {
    raft::Persist batch;
    batch.snapshot = std::move(snapshot);
    batch.entries = std::move(entries);
    batch.hard_state = state;
    REQUIRE(wal::append_to_closed_log(disk, system_clock, {.dir = place.wal}, batch).has_value());
  }

  // Checks that the sample's keys are there. Code::data_loss: a repair would set the files aside.
  // Code::aborted: it would verify them first.
  Status start_in(const Layout& where) try {
    const DataDir data =
        open_data_dir({.layout = where, .wal_segment_bytes = 1 << 20}, loop, system_clock, Log{});
    CHECK(keys_of(data) == std::vector<std::string>{"a", "a", "a", "b", "b"});
    v2store::Store keys;
    return data.state.v2_store(keys);
  } catch (const CorruptionError& error) {
    const bool is_confirmed = error.evidence() == CorruptionError::Evidence::confirmed;
    return Error{is_confirmed ? Code::data_loss : Code::aborted, error.what()};
  } catch (const std::runtime_error& error) {
    return Error{Code::unavailable, error.what()};
  }

  // Both fill `exported`.
  Status export_all() { return export_with(export_member, place); }
  Status export_lone_backend() { return export_with(export_backend, place.backend); }

  PosixDisk disk;
  SystemClock system_clock;
  TempDir scratch;
  std::string exported;
  int steps_until_stop = -1;  // of an export

 private:
  template <class Export, class Source>
  Status export_with(Export run, const Source& source) {
    exported.clear();
    const auto go_on = [&] {
      return steps_until_stop-- == 0 ? Error{Code::cancelled, "stopped"} : Status{};
    };
    const auto done = run(source, scratch.path(), go_on, [&](std::string_view chunk) {
      exported += chunk;
      return Status{};
    });
    return done ? Status{} : done.error();
  }
};

}  // namespace quorate::datadir::testing
