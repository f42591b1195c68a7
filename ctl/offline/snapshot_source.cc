#include "ctl/offline/snapshot_source.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <fcntl.h>
#include <fstream>
#include <iostream>
#include <unistd.h>
#include <utility>

#include <fmt/format.h>

#include "common/boltfile/meta.h"
#include "common/boltfile/trailer.h"
#include "common/fs/durable.h"
#include "common/fs/posix_disk.h"
#include "common/fs/temp_file.h"
#include "common/pack/unpacker.h"
#include "common/s3/client.h"
#include "common/text/go_text.h"
#include "common/text/shell_word.h"
#include "ctl/offline/bucket_backups.h"
#include "ctl/offline/saved_snapshots.h"
#include "ctl/offline/wrapped_snapshot.h"
#include "ctl/shell/io/interruption.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/shell/io/transfer_progress.h"
#include "server/backup/restore/catalog.h"
#include "server/datadir/etcd/export_member.h"
#include "server/datadir/guard.h"
#include "server/datadir/new_directory.h"
#include "server/datadir/snapshot/snapshot_file.h"

namespace quorate::ctl::offline {
namespace fs = std::filesystem;

namespace {

constexpr std::uint64_t kSectorBytes = 512;

// Scripts for etcd name DIR/member/snap/db. In Quorate's directory, that stands for the backend.
std::string own_name_of(const std::string& argument) {
  std::error_code ignored;
  const fs::path backend = fs::path{argument}.parent_path().parent_path() / "table.db";
  const bool is_etcds_name =
      datadir::stands_for_backend(argument) || datadir::name_with_data(backend) == argument;
  return is_etcds_name && fs::exists(backend, ignored) ? backend.string() : argument;
}

// The directory `member` under another name, as after `mv member member.before`.
datadir::Layout renamed_member(const fs::path& member, const std::string& wal_dir) {
  datadir::Layout layout{member, wal_dir.empty() ? member / "wal" : fs::path{wal_dir}};
  layout.lock = member.parent_path() / layout.lock.filename();
  layout.member = member;
  layout.backend = member / layout.backend.filename();
  layout.received = member / layout.received.filename();
  return layout;
}

// Finds the data directory. People also name DIR/member, or the backend file, as they did with
// etcd's database. The backend alone would lack the writes that are only in the WAL.
datadir::Layout member_at(const std::string& argument, const std::string& wal_dir) {
  std::error_code ignored;
  const fs::path real = fs::canonical(argument, ignored);
  const fs::path member = real.filename() == "table.db" ? real.parent_path() : real;
  const auto has = [&](const char* name) { return fs::exists(member / name, ignored); };
  if (has("member")) return {argument, wal_dir};
  if (member.filename() == "member") return {member.parent_path(), wal_dir};
  if (has("table.db") && has("wal")) return renamed_member(member, wal_dir);
  return {argument, wal_dir};
}

std::string first_bytes(const std::string& path, std::size_t count) {
  std::string begin(count, '\0');
  std::error_code ignored;
  if (!fs::is_regular_file(path, ignored)) return begin;
  std::ifstream{path, std::ios::binary}.read(begin.data(), static_cast<std::streamsize>(count));
  return begin;
}

bool has_packed_snapshots(const std::string& directory) {
  const auto items = PosixDisk{}.list(directory);
  return items && std::ranges::any_of(*items, has_packed_snapshot_ending, &DirItem::name);
}

// Calls `work` with a function that fails after a signal. The signal ends the process only after
// `work` has deleted its copy of the backend.
template <class Work>
auto until_interrupted(Work work) {
  const Interruption interruption;
  auto done = work([&] {
    return interruption.signal() == 0 ? Status{} : Status{Error{Code::cancelled, "stopped"}};
  });
  if (interruption.signal() != 0) end_by(interruption.signal());
  return done;
}

Error with_name(Error error, const std::string& path, const std::string& name) {
  const std::size_t at = error.message.find(path);
  if (at != std::string::npos) error.message.replace(at, path.size(), name);
  return error;
}

Error scratch_failed(const std::string& what, const Error& cause) {
  return {Code::unavailable,
          fmt::format(
              "cannot {}: {}. Set TMPDIR to a directory with enough disk space for the snapshot",
              what, system_reason(cause))};
}

Status refuse_unreadable(SourceKind kind, const std::string& argument) {
  if (kind == SourceKind::standard_input && is_terminal(STDIN_FILENO)) {
    return Error{Code::invalid_argument,
                 "standard input is a terminal: pipe a snapshot into the command, or name a file"};
  }
  const auto is_folder = is_folder_of_backups(argument);
  if (!is_folder) return is_folder.error();
  if (*is_folder) {
    return Error{Code::invalid_argument,
                 fmt::format("{} is a directory of backups: name one of its snapshots, or restore "
                             "it first. `{}` names the snapshots",
                             argument, shell_command("snapshot ls", {argument}, " -w json"))};
  }
  if (kind != SourceKind::other_directory) {
    if (kind == SourceKind::file || ::access("/proc/self/fd", X_OK) == 0) return {};
    return Error{Code::unavailable,
                 "without /proc, only a plain snapshot file can be read: mount /proc"};
  }
  if (::access(argument.c_str(), R_OK | X_OK) != 0) {
    return Error{Code::permission_denied,
                 fmt::format("open {}: {}. Run the command as the server's user, or as root",
                             argument, go_errno(errno))};
  }
  return Error{Code::invalid_argument,
               argument +
                   " is not a regular file, and holds no member/table.db that can be read: name a "
                   "snapshot file, a --backup-dir, the data directory of a stopped member, or the "
                   "directory with the folders v1-* of a copied bucket"};
}

// The one diagnosis of a file that no flag can make readable. A file that cannot be opened passes,
// because each command reports that in etcd's words. Those words would deny that a link exists.
Status refuse_other_content(const std::string& name, const std::string& path) {
  const auto refusal = [&](const std::string& what) { return Error{Code::data_loss, name + what}; };
  const auto file = boltfile::File::open(path);
  if (file) {
    const auto lacks = [&](const char* bucket) {
      const auto found = file->bucket(bucket);
      return found && !*found;
    };
    if (!lacks("key") || !lacks("meta")) return {};
    return refusal(" is not a snapshot: it is a bbolt database without etcd's buckets");
  }
  std::error_code ignored;
  if (file.error().code == Code::not_found && fs::is_symlink(path, ignored)) {
    return refusal(" is only a link to " + fs::read_symlink(path, ignored).string() +
                   ", which is missing. Name a file of `snapshot save`");
  }
  if (file.error().code != Code::data_loss) return {};
  const std::uint64_t bytes = fs::file_size(path, ignored);
  if (bytes == 0) return refusal(" is empty: check the command that wrote it");
  const std::string head = first_bytes(path, std::min<std::uint64_t>(bytes, kSectorBytes));
  const auto meta = boltfile::parse_meta(head);
  if (meta && meta->high_water > bytes / meta->page_bytes) {
    return refusal(fmt::format(
        " is truncated: it ends after {} bytes, inside its database. Copy it again, or use "
        "another snapshot",
        bytes));
  }
  if (meta) {
    return refusal(" is truncated or corrupt: " + file.error().message + ". Use another snapshot");
  }
  if (head.find('\0') == std::string::npos) {
    return refusal(
        " is not a snapshot. Name a file of `snapshot save`. If `export` wrote it, use `import`");
  }
  return refusal(" is not a snapshot, or its beginning is corrupt. Name a file of `snapshot save`");
}

}  // namespace

SourceKind source_kind(const std::string& argument) {
  if (s3::is_url(argument)) return SourceKind::url;
  if (argument == "-" || argument == "/dev/stdin") return SourceKind::standard_input;
  std::error_code ignored;
  const fs::file_status status = fs::status(argument, ignored);
  if (fs::is_fifo(status)) return SourceKind::pipe;
  if (!fs::exists(status) || datadir::is_bolt_file(argument)) return SourceKind::file;
  const datadir::Layout member = member_at(argument, {});
  if (fs::exists(member.backend, ignored)) return SourceKind::member_directory;
  if (fs::is_directory(status)) {
    if (fs::exists(member.etcd_backend, ignored)) return SourceKind::member_directory;
    if (is_copy_of_prefix(argument)) return SourceKind::copied_prefix;
    const bool has_backups = backup::is_backup_folder(argument) || has_packed_snapshots(argument);
    return has_backups ? SourceKind::backup_directory : SourceKind::other_directory;
  }
  return pack::is_packed(first_bytes(argument, pack::kMagicBytes)) ? SourceKind::packed_file
                                                                   : SourceKind::file;
}

Result<bool> is_folder_of_backups(const std::string& argument) {
  const SourceKind kind = source_kind(argument);
  if (kind == SourceKind::copied_prefix) return true;
  if (std::error_code ignored;
      kind == SourceKind::other_directory || kind == SourceKind::backup_directory) {
    const std::string advice = prefix_above(fs::canonical(argument, ignored));
    if (!advice.empty()) {
      return Error{Code::invalid_argument, argument + " holds no backups of a server. " + advice};
    }
  }
  if (kind != SourceKind::url) return kind == SourceKind::backup_directory;
  const auto location = s3::parse_location(argument);
  if (!location) return location.error();
  auto is_folder = s3::Client{location->bucket, {}}.is_folder(*location);
  if (!is_folder) return Error{is_folder.error().code, argument + ": " + is_folder.error().message};
  return is_folder;
}

bool has_bucket_layout(const std::string& argument) {
  return s3::is_url(argument) || is_copy_of_prefix(argument);
}

bool is_sqlite_file(const std::string& path) {
  constexpr std::string_view kMagic = "SQLite format 3";
  return first_bytes(datadir::name_with_data(path), kMagic.size()) == kMagic;
}

Result<std::vector<pack::Identity>> SourceOptions::identities() const {
  if (read_identities) return *read_identities;
  auto read = pack::read_identities(identity_files);
  if (read) read_identities = *read;
  return read;
}

fs::path SourceOptions::scratch_directory() const {
  const char* const chosen = ::secure_getenv("TMPDIR");
  return temp_directory(chosen == nullptr ? "" : chosen, scratch);
}

void SourceOptions::add_to(FlagSet& flags) {
  flags.add("skip-hash-check", skips_hash_check,
            "Do not check the hash, which a file copied from a data directory does not have");
  flags.add("source-wal-dir", wal_dir,
            "The --wal-dir of the stopped member whose data directory is read");
  flags.add("identity", identity_files,
            "age identity files (private keys) that decrypt the backup");
}

Result<SnapshotSource> SnapshotSource::open(const std::string& argument,
                                            const SourceOptions& options) {
  SnapshotSource source{own_name_of(argument)};
  const SourceKind kind = source_kind(source.name_);
  Status filled = refuse_unreadable(kind, source.name_);
  if (filled && kind == SourceKind::file) {
    filled = refuse_wrapped(source.name_, first_bytes(source.path_, kWrapperHeadBytes), {});
  }
  if (filled && kind != SourceKind::file) filled = source.fill(kind, options);
  if (filled && is_sqlite_file(source.path_)) {
    const TempFile unpacked = std::exchange(source.temporary_, {});  // keeps the path valid
    filled = source.fill_from_backend(std::string{source.path_}, options);
  }
  if (filled) filled = refuse_other_content(source.name_, source.path_);
  if (!filled) return filled.error();
  return source;
}

Status SnapshotSource::fill(SourceKind kind, const SourceOptions& options) {
  if (const Status made = create_file(options.scratch_directory()); !made) return made;
  if (kind == SourceKind::member_directory) return fill_from_member(options);
  if (kind == SourceKind::url) return fill_from_object(options);
  if (kind != SourceKind::standard_input) return fill_from_file(options);
  name_ = "standard input";
  return fill_from([](const pack::Sink& sink) { return read_stream(STDIN_FILENO, sink); }, options);
}

Status SnapshotSource::create_file(const fs::path& directory) {
  temporary_ = {};  // drops what a failed attempt has written
  const Status made = temporary_.create_in(directory);
  if (!made) return scratch_failed("create a file in " + directory.string(), made.error());
  path_ = temporary_.path();
  return {};
}

Status SnapshotSource::append(std::string_view bytes) {
  const Status written = temporary_.append(bytes);
  return written ? written : scratch_failed("write a temporary file", written.error());
}

Status SnapshotSource::fill_from(Produce produce, const SourceOptions& options) {
  const auto identities = options.identities();
  if (!identities) return identities.error();
  std::string begin;
  const auto note_begin = [&](const pack::Sink& sink) {
    return produce([&](std::string_view bytes) {
      begin += bytes.substr(0, pack::kMagicBytes - begin.size());
      return sink(bytes);
    });
  };
  const Status read =
      unpack(note_begin, *identities, [this](std::string_view bytes) { return append(bytes); });
  is_encrypted_ = begin == pack::kAgeMagic;
  if (!read) return Error{read.error().code, name_ + ": " + read.error().message};
  return refuse_wrapped(name_, first_bytes(path_, kWrapperHeadBytes), pack::format_of(begin));
}

Status SnapshotSource::fill_from_file(const SourceOptions& options) {
  const Descriptor file = Descriptor::open(name_, O_RDONLY);
  if (!file.is_open()) {
    return Error{Code::unavailable, fmt::format("open {}: {}", name_, go_errno(errno))};
  }
  return fill_from([&](const pack::Sink& sink) { return read_stream(file.get(), sink); }, options);
}

Status SnapshotSource::fill_from_object(const SourceOptions& options) {
  const auto location = s3::parse_location(name_);
  if (!location) return location.error();
  s3::Client client{location->bucket, {}};
  TransferProgress progress{"downloading", Unit::bytes, std::cerr};
  std::uint64_t done = 0;
  bool is_missing = false;
  const auto download = [&](const pack::Sink& sink) {
    Status got = client.get(location->key, [&](std::string_view bytes, std::uint64_t whole) {
      progress.show(done += bytes.size(), whole);
      return sink(bytes);
    });
    is_missing = !got && got.error().code == Code::not_found;
    return got;
  };
  Status filled = fill_from(download, options);
  progress.clear();
  if (!is_missing) return filled;
  // The user may have meant a prefix.
  const std::string others = prefixes_with_backups({location->bucket, {}});
  return Error{Code::not_found,
               name_ + ": no such object or prefix" + (others.empty() ? "" : ". " + others)};
}

// Does without the WAL only if the user names the backend itself. Many scripts always pass
// --skip-hash-check, and a forgotten --source-wal-dir must not cost them writes.
Status SnapshotSource::fill_from_member(const SourceOptions& options) {
  const datadir::Layout member = member_at(name_, options.wal_dir);
  const auto filled = until_interrupted([&](FunctionRef<Status()> go_on) {
    return datadir::export_member(member, options.scratch_directory(), go_on,
                                  [this](std::string_view bytes) { return append(bytes); });
  });
  if (filled) {
    last_entry_ = LastEntry{filled->term.value(), filled->index.value()};
    return {};
  }
  const Code code = filled.error().code;
  const std::string backend = member.backend.string();
  if ((code != Code::data_loss && code != Code::not_found) || !is_sqlite_file(backend))
    return filled.error();
  if (!options.skips_hash_check || !is_sqlite_file(name_)) {
    return Error{code, fmt::format("{}. As a last resort, name {} and add --skip-hash-check",
                                   filled.error().message, backend)};
  }
  warnings_.push_back("the member's WAL cannot be used: " + filled.error().message);
  return fill_from_backend(backend, options);
}

Status SnapshotSource::fill_from_backend(const std::string& backend, const SourceOptions& options) {
  if (!options.skips_hash_check && !options.accepts_intact_backend) {
    return Error{Code::data_loss,
                 name_ +
                     " is a member's database, not a snapshot, and may lack the last writes. Name "
                     "the member's whole data directory, or add --skip-hash-check"};
  }
  std::error_code ignored;
  const bool has_write_ahead = datadir::has_write_ahead(backend);
  if (const Status made = create_file(options.scratch_directory()); !made) return made;
  const auto found = until_interrupted([&](FunctionRef<Status()> go_on) {
    return datadir::export_backend(backend, options.scratch_directory(), go_on,
                                   [this](std::string_view bytes) { return append(bytes); });
  });
  if (!found) return with_name(found.error(), backend, name_);
  if (!found->is_of_one_moment) {
    const std::string fault = name_ +
                              " does not match its manifest: it is corrupt, or it was copied while "
                              "its server wrote to it and mixes different moments. ";
    if (!options.skips_hash_check) return Error{Code::data_loss, fault + "Use `snapshot save`"};
    warnings_.push_back(
        fault + "Check its keys, leases, users and roles, and whether authentication is enabled");
  }
  // A copy tool that splits a hard link reads the two names at different moments.
  const fs::path member = fs::absolute(backend, ignored).parent_path().parent_path();
  if (fs::equivalent(backend, member / "snap" / "db", ignored) &&
      fs::exists(member / "wal", ignored)) {
    warnings_.push_back(fmt::format(
        "{} is not the backend that its member uses. For the member's newest state, name {}", name_,
        member.parent_path().string()));
  }
  if (options.accepts_intact_backend) {
    warnings_.push_back(name_ +
                        " is a member's database, not a snapshot, and may lack the newest writes. "
                        "Its restore needs --skip-hash-check. Prefer `snapshot save`");
    return {};
  }
  warnings_.push_back(fmt::format(
      "{} holds revision {}. It was read without the member's WAL{}, so later writes are missing "
      "unless the server was stopped cleanly. If you have the whole data directory as of one "
      "moment, restore that instead",
      name_, found->revision.value(), has_write_ahead ? "" : " and without table.db-wal"));
  return {};
}

Error SnapshotSource::named(Error error) const {
  return with_name(std::move(error), path_, name_);
}

// The database of an etcd member has no hash, and its size is a multiple of the sector size. The
// same is true of a snapshot that lost only its hash. But such a snapshot ends with its last page,
// while etcd's database usually has spare space after that page.
Status SnapshotSource::check_hash() const {
  const auto file = boltfile::File::open(path_);
  if (!file) return named(file.error());
  std::error_code ignored;
  const std::uint64_t bytes = fs::file_size(path_, ignored);
  const bool is_in_etcd = fs::absolute(path_, ignored).string().ends_with("/snap/db");
  if (bytes % kSectorBytes == 0 && (is_in_etcd || bytes > file->database_bytes())) return {};
  const auto corrupt = [this](const std::string& why) {
    return Error{Code::data_loss,
                 fmt::format("{} is corrupt: {}. Use another snapshot, or read this one as it is "
                             "with --skip-hash-check",
                             name_, why)};
  };
  if (!boltfile::has_trailer(bytes)) {
    Error error = corrupt("it does not end with its hash, as every file of `snapshot save` does");
    if (bytes % kSectorBytes == 0) {
      error.message += ". If it is a copy of etcd's snap/db, it never had a hash and may be intact";
    }
    return error;
  }
  const auto snapshot = datadir::SnapshotFile::open(path_, datadir::HashCheck::on);
  const Status intact = snapshot ? snapshot->check_hash() : Status{snapshot.error()};
  if (intact) return {};
  if (intact.error().code != Code::data_loss) return named(intact.error());
  return corrupt("its content does not match its sha256 hash");
}

// With both policies, the caller's thread does the work if no other thread can be started.
std::future<Status> SnapshotSource::check_hash_meanwhile(const SourceOptions& options) const {
  return std::async(
      std::launch::async | std::launch::deferred,
      [this, skips = options.skips_hash_check] { return skips ? Status{} : check_hash(); });
}

Result<boltfile::File> open_checked(const std::string& argument, const SourceOptions& options) {
  const auto source = SnapshotSource::open(argument, options);
  if (!source) return source.error();
  auto file = boltfile::File::open(source->path());
  if (!file) return source->named(file.error());
  const Status intact = options.skips_hash_check ? Status{} : source->check_hash();
  if (!intact) return intact.error();
  return file;
}

}  // namespace quorate::ctl::offline
