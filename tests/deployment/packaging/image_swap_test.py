"""A service that was written for etcd's or Bitnami's image gets ours. A real etcd plays those."""

import os
import re
import subprocess
from dataclasses import replace
from pathlib import Path

from played_container import PACKAGING, Container, Image, Service, our_image
from support.cases.member_case import MemberCase, main
from support.ctl import CTL
from support.etcd import require
from support.namespaces import can_unshare
from support.program import skip
from support.waiting import WAIT_SECONDS

PATIENT_CTL = (CTL, "--dial-timeout=30s", "--command-timeout=30s")
OLDER = Image(require("etcd"))
DISTROLESS = replace(OLDER, working_dir="/var/lib/etcd")
BITNAMI = replace(OLDER, user="1001:0", working_dir="/opt/bitnami/etcd",
                  variables=["ETCD_DATA_DIR=/bitnami/etcd/data"],
                  directories=["775 0 0 bitnami/etcd", "700 1001 0 bitnami/etcd/data"])
PASSWORD = ["ETCD_ROOT_PASSWORD=hidden", "ETCD_BCRYPT_COST=4"]
ROOT = "--user=root:hidden"
UNUSED = "another image's data directory is present, but not in use"


class SwapCase(MemberCase):
    tag = "latest"

    def container(self, service, image=None):
        container = Container(self.directory, image or our_image(self.program, self.tag), service)
        self.addCleanup(container.kill)
        return container

    def up(self, service, image=None):
        container = self.container(service, image)
        self.assertTrue(container.comes_up(), container.log_tail())
        return container

    def refused(self, service):
        container = self.container(service)
        self.assertFalse(container.comes_up())
        self.assertEqual(container.process.returncode, 1, container.log_tail())
        return container.log().splitlines()[-1]

    def ctl(self, container, *words):
        done = container.run(*PATIENT_CTL, *words)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout.split()

    def put(self, key, service, image=None):
        container = self.up(service, image)
        self.ctl(container, "put", key, "value")
        container.stop()

    def assert_keys(self, service, *keys):
        with self.up(service) as container:
            self.assertCountEqual(self.ctl(container, "get", "", "--prefix", "--keys-only"), keys)
            return container

    def with_advised_user(self, service):
        return service.as_user(re.search(r"`user: '(\d+:\d+)'`", self.refused(service))[1])

    def check_old_store(self, service):
        self.put("new", service)
        log = self.assert_keys(service, "old", "new").log()
        self.assertNotRegex(log, f"{UNUSED}|is not in a volume")


class Shapes:
    """The shapes of public services. Each image has its own `swap`."""

    def test_the_default_directory(self):
        self.swap(OLDER, Service(["./v:/default.etcd"]))

    def test_the_directory_of_a_named_member(self):
        self.swap(OLDER, Service(["v:/node1.etcd"], command=["-name", "node1"]))

    def test_the_working_directory_of_the_distroless_image(self):
        self.swap(DISTROLESS, Service(["v:/var/lib/etcd"], ["ETCD_NAME=a"]))

    def test_the_working_directory_of_the_service(self):
        self.swap(OLDER, Service(["v:/srv"], overrides={"working_dir": "/srv"}))

    def test_a_relative_directory(self):
        self.swap(DISTROLESS, Service(["v:/var/lib/etcd"], command=["--data-dir=./data.etcd"]))

    def test_an_absolute_directory(self):
        self.swap(DISTROLESS, Service(["./v:/etcd"], command=["--data-dir", "/etcd"]))

    def test_a_separate_wal(self):
        self.swap(OLDER, Service(["v:/default.etcd", "w:/logs"], ["ETCD_WAL_DIR=/logs/wal"]))

    def test_a_configuration_file_without_a_directory(self):
        Path(self.path("file")).write_text("name: a\n")
        self.swap(DISTROLESS, Service(["v:/var/lib/etcd", "./file:/etc/etcd.yaml"],
                                      ["ETCD_CONFIG_FILE=/etc/etcd.yaml"]))

    def test_the_volumes_of_bitnami(self):
        for volume in ("a:/bitnami", "b:/bitnami/etcd", "c:/bitnami/etcd/data"):
            with self.subTest(volume):
                self.swap(BITNAMI, Service([volume], ["ALLOW_NONE_AUTHENTICATION=yes"]))

    def test_a_store_wins_over_an_empty_volume(self):
        self.swap(OLDER, Service(["v:/default.etcd", "w:/var/lib/etcd"]))


class OldVolume(Shapes, SwapCase):
    def swap(self, former, service):
        self.put("old", service, former)
        self.assertIn("the image tagged `compat`", self.refused(service))
        self.check_old_store(self.with_advised_user(service))

    def test_a_new_owner_does_as_well_as_another_user(self):
        service = Service(["v:/bitnami/etcd"])
        self.put("old", service, BITNAMI)
        command = re.search(r"`(chown .*)` on the volume at /bitnami/etcd$", self.refused(service))
        subprocess.run([*command[1].split(), self.path("v")], check=True)
        self.assert_keys(service, "old")

    def test_the_store_of_an_unknown_image_must_be_named(self):
        service = Service(["v:/var/lib/etcd"]).as_user("0:0")
        self.put("old", service, replace(OLDER, variables=["ETCD_DATA_DIR=/var/lib/etcd"]))
        self.assertIn("--data-dir=/var/lib/etcd ", self.refused(service))
        self.assert_keys(replace(service, command=["--data-dir=/var/lib/etcd"]), "old")

    def test_a_new_name_does_not_hide_the_store(self):
        self.put("old", Service(["v:/default.etcd"]))
        self.assertIn("--data-dir=/default.etcd ",
                      self.refused(Service(["v:/default.etcd"], ["ETCD_NAME=a"])))

    def test_the_name_of_the_host_does_not_hide_the_store(self):
        self.put("old", Service(["v:/var/lib/etcd"]))
        self.assert_keys(Service(["v:/var/lib/etcd"],
                                 command=["--join=localhost", "--bootstrap-expect=1"]), "old")


class NewVolume(SwapCase):
    def test_a_named_volume_needs_no_setting(self):
        for service in (Service(["a:/default.etcd"]), Service(["b:/var/lib/etcd"]),
                        Service(["c:/bitnami/etcd"]), Service(["d:/var/lib/quorate"]),
                        Service(["e:/bitnami/etcd"]).as_user("1001:0"),
                        Service(["f:/etcd"], command=["etcd", "--data-dir", "/etcd"])):
            with self.subTest(service):
                self.put("new", service)
                self.assert_keys(service, "new")

    def test_any_user_reaches_a_volume_below_a_directory_of_the_image(self):
        paths = [line.split()[-1] for line in our_image(self.program).directories]
        os.mkdir(self.path("v"), 0o700)
        os.chown(self.path("v"), 2000, 2000)
        service = Service([f"./v:/{path}/below" for path in paths]).as_user("2000:2000")
        script = f"cd /; ls {'/below '.join(paths)}/below; exec /server --data-dir=/var/etcd/below"
        for tag in ("latest", "compat"):
            self.put(tag, replace(service, entry_point=["sh", "-ec", script]),
                     our_image(self.program, tag))

    def test_its_mode_causes_no_warning(self):
        self.assertNotIn("check file permission", self.up(Service()).log())

    def test_a_bind_mount_belongs_to_root(self):
        service = self.with_advised_user(Service(["./v:/bitnami/etcd"]))
        self.put("new", service)
        self.assert_keys(service, "new")

    def test_a_relative_directory_without_a_volume_needs_root(self):
        container = self.up(self.with_advised_user(Service(command=["--data-dir=data.etcd"])))
        self.assertIn("is not in a volume", container.log())

    def test_a_read_only_volume_is_refused(self):
        self.assertIn("/default.etcd is on a read-only file system",
                      self.refused(Service(["v:/default.etcd:ro"])))

    def test_two_volumes_or_two_stores_are_ambiguous(self):
        both = Service(["a:/default.etcd", "b:/bitnami/etcd"])
        message = "/default.etcd or /bitnami/etcd/data.*--data-dir"
        self.assertRegex(self.refused(both), message)
        for volume in both.volumes:
            self.put(volume[0], Service([volume]))
        self.assertRegex(self.refused(both), message)
        self.assert_keys(replace(both, command=["--data-dir=/default.etcd"]), "a")


class Preset(SwapCase):
    def test_its_store_stays_in_use(self):
        both = Service(["own:/var/lib/quorate", "v:/bitnami/etcd"])
        self.put("own", Service(both.volumes[:1]))
        self.put("old", Service(both.volumes[1:]), BITNAMI)
        warning, = self.assert_keys(both, "own").lines(UNUSED)
        self.assertEqual(warning["unused"], ["/bitnami/etcd/data"])
        # This user cannot look into the preset.
        self.assertIn("or /var/lib/quorate", self.refused(both.as_user("1001:0")))

    def test_the_refusal_of_an_unrelated_volume_names_it(self):
        for volume in ("./v:/srv", "./v:/srv:ro"):
            service = Service([volume], overrides={"working_dir": "/srv"})
            self.assertIn("add --data-dir=/var/lib/quorate", self.refused(service))

    def test_a_flag_keeps_it(self):
        self.put("own", Service(["own:/var/lib/quorate", "v:/default.etcd"],
                                command=["--data-dir=/var/lib/quorate"]))
        self.assert_keys(Service(["own:/var/lib/quorate"]), "own")

    def test_a_first_flag_that_release_0_4_ignored_does_not_hide_its_store(self):
        volumes, flag = ["own:/var/lib/quorate", "v:/var/lib/etcd"], "--data-dir=/var/lib/etcd"
        self.put("own", Service(volumes[:1]))
        lock, = Path(self.directory).glob("**/own/member/wal/LOCK")
        lock.write_bytes(b"")  # as that release leaves it
        self.assertIn("Set --data-dir=/var/lib/quorate to keep",
                      self.refused(Service(volumes, command=[flag])))
        self.assertIn("Set --data-dir=/var/lib/quorate to keep",
                      self.refused(Service(volumes, ["HOME=/var/lib"], ["--data-dir=~/etcd"])))
        self.assert_keys(Service(volumes, command=["--data-dir=/var/lib/quorate"]), "own")
        for command in ([flag + "/"], ["etcd", flag]):
            self.assert_keys(Service(volumes, command=command))

    def test_other_volumes_do_not_replace_it(self):
        self.put("own", Service(["v:/var/lib", "own:/var/lib/quorate", "w:/opt", "x:/data"]))
        self.assert_keys(Service(["own:/var/lib/quorate"]), "own")


class Scripts(SwapCase):
    def test_the_password_of_an_old_store_stays(self):
        service = Service(["v:/bitnami/etcd"], PASSWORD).as_user("1001:0")
        former = self.up(service, BITNAMI)
        for words in ("put old value", "user add root:hidden", "auth enable"):
            self.ctl(former, *words.split())
        former.stop()
        container = self.up(service)
        self.assertEqual(self.ctl(container, ROOT, "get", "old"), ["old", "value"])
        self.assertIn("user name is empty", container.run(*PATIENT_CTL, "get", "old").stdout)

    def test_the_health_check_of_the_manual_needs_no_password(self):
        manual = (PACKAGING.parents[1] / "docs/containers.md").read_text()
        container = self.up(Service(variables=PASSWORD))
        self.assertIn("user name is empty", container.run(*PATIENT_CTL, "get", "key").stdout)
        self.ctl(container, *re.search(r"test: \[CMD, etcdctl, (.*)\]", manual)[1].split(", "))

    def test_a_command_that_needs_a_shell_is_refused(self):
        for command in (["/bin/sh", "-c", "etcd"], ["/opt/bitnami/scripts/etcd/run.sh"]):
            self.assertRegex(self.refused(Service(command=command)), "has no shell.*`compat`")

    def test_the_configuration_file_of_bitnami_is_not_ignored(self):
        Path(self.path("file")).write_text("data-dir: /data\n")
        service = Service(["./file:/opt/bitnami/etcd/conf/etcd.yaml", "v:/data"])
        variable = re.search(r"ETCD_CONFIG_FILE=[^,]+", self.refused(service))[0]
        self.up(replace(service, variables=[variable]))
        self.assertTrue(os.path.isdir(self.path("v", "member")))


class StartScripts(SwapCase):
    """The preset ETCD_DATA_DIR takes the place of a script's own default."""

    tag = "compat"
    FLAG = "exec /server --data-dir=${ETCD_DATA_DIR:-%s}"

    def filled(self, volume, script):
        service = Service([volume], entry_point=["sh", "-ec", script])
        self.put("old", service, OLDER)
        return service

    def check_advice(self, service):
        variable = re.search(r"Set (ETCD_DATA_DIR=\S+)", self.refused(service))[1]
        self.assertEqual(list(Path(self.directory).glob("**/table.db")), [])
        self.assert_keys(replace(service, variables=[variable]), "old")

    def test_a_flag(self):
        service = self.filled("v:/bitnami/etcd", self.FLAG % "/bitnami/etcd/data")
        self.check_advice(service)
        self.assertIn("/bitnami/etcd/data", self.refused(service), "also after the conversion")
        self.assert_keys(replace(service, variables=["ETCD_DATA_DIR="]), "old")

    def test_an_exported_variable(self):
        self.check_advice(self.filled("v:/var/lib/etcd", ": ${ETCD_DATA_DIR:=/var/lib/etcd/data}; "
                                      "export ETCD_DATA_DIR; exec /server"))

    def test_a_subdirectory_in_an_unusual_volume(self):
        self.check_advice(self.filled("v:/srv", self.FLAG % "/srv/a/b/c" + "/node1"))

    def test_a_store_in_our_format_as_after_a_restore(self):
        service = Service(["v:/srv"], entry_point=["sh", "-ec", self.FLAG % "/srv/data"])
        self.put("ours", replace(service, variables=["ETCD_DATA_DIR=/srv/data"]))
        self.assertIn("Set ETCD_DATA_DIR=/srv/data ", self.refused(service))

    def test_a_generated_configuration_file(self):
        self.check_advice(self.filled("v:/srv", "echo data-dir: ${ETCD_DATA_DIR:-/srv} >/file; "
                                      "exec /server --config-file=/file"))

    def test_the_preset_of_another_image(self):
        service = self.filled("v:/var/etcd/data", self.FLAG % "/var/etcd/data")
        self.check_advice(Service(service.volumes))

    def test_a_variable_that_the_script_does_not_export(self):
        self.assert_keys(self.filled(
            "v:/srv", "ETCD_DATA_DIR=/srv; exec /server --data-dir=$ETCD_DATA_DIR"), "old")
        self.assertIn("conflicts with its flag", self.refused(
            Service(variables=["ETCD_DATA_DIR=/srv"], command=["--data-dir=/srv2"])))

    def test_a_new_store_can_still_be_created_next_to_one_of_etcd(self):
        self.filled("v:/srv", self.FLAG % "/srv/a.etcd")
        flag = "--data-dir=/var/lib/quorate"
        script = Service(["v:/a b"], entry_point=["sh", "-c", f"exec /server {flag}"])
        self.assertRegex(self.refused(script), "/a b/a.etcd.*ETCD_DATA_DIR to the empty string")
        own = replace(script, volumes=["v:/srv", "own:/var/lib/quorate"])
        for service in (replace(own, variables=["ETCD_DATA_DIR="]), own,
                        replace(script, volumes=["v:/srv:ro"]), Service(["v:/srv"], command=[flag]),
                        Service(["v:/var/lib/etcd"], ["ETCD_NAME=b"])):
            with self.subTest(service):
                self.assert_keys(service)
        self.up(Service(["v:/srv"]), our_image(self.program))

    def test_a_store_that_is_set_aside_is_no_obstacle(self):
        self.filled("v:/bitnami/etcd", self.FLAG % "/bitnami/etcd/data.old")
        self.assert_keys(Service(["v:/bitnami/etcd"]))

    def test_a_store_of_quorate_in_an_unrelated_volume_is_no_obstacle(self):
        self.put("drill", Service(["v:/backups"], command=["--data-dir=/backups/drill"]))
        self.assert_keys(Service(["v:/backups"]))

    def test_an_empty_volume_that_stays_unused_causes_a_warning(self):
        script = self.FLAG % "/bitnami/etcd/data"
        container = self.up(Service(["v:/bitnami/etcd"], entry_point=["sh", "-c", script]))
        self.assertIn("not in the mounted volume", container.log())


class Compat(Shapes, SwapCase):
    tag = "compat"
    # These make the server write beside its store.
    MORE_FILES = ["ETCD_BACKUP_DIR=/v/backups/daily", "ETCD_BACKUP_CONTINUOUS=true",
                  "ETCD_AUDIT_LOG=/v/audit.log", "ETCD_LOG_OUTPUTS=stderr,/v/server.log",
                  "ETCD_DATA_DIR=/v/store/data", "ETCD_WAL_DIR=/v/wal", "ETCD_PEER_AUTO_TLS=true",
                  "ETCD_LISTEN_PEER_URLS=https://localhost:2380",
                  "ETCD_INITIAL_CLUSTER=default=https://localhost:2380",
                  "ETCD_INITIAL_ADVERTISE_PEER_URLS=https://localhost:2380"]

    def swap(self, former, service):
        self.put("old", service, former)
        self.check_old_store(service)

    def run_once(self, service, *words):
        """Runs the command line in a container of its own."""
        container = self.container(replace(service, command=words), our_image(CTL, self.tag))
        container.spawn()
        self.assertEqual(container.process.wait(WAIT_SECONDS), 0, container.log())

    def volume(self, user, mode=0o700):
        os.mkdir(self.path("v"))
        os.chown(self.path("v"), user, 0)
        os.chmod(self.path("v"), mode)

    def assert_owner(self, folder, user):
        paths = list(Path(self.path(folder)).rglob("*"))
        self.assertTrue(paths)
        self.assertEqual([path for path in paths if path.lstat().st_uid != user], [])

    def check_bitnami_comes_back(self, service, mode=None):
        self.put("old", service, BITNAMI)
        if mode:
            subprocess.run(["chmod", "-R", mode, self.path("v")], check=True)
        with self.up(service) as container:
            for words in ("put new value", "defrag"):
                self.ctl(container, *words.split())
        self.assert_owner("v", 1001)
        self.run_once(service, "migrate", "to-etcd", "--data-dir=/bitnami/etcd/data")
        self.assert_owner("v", 1001)
        self.assertEqual(self.ctl(self.up(service, BITNAMI), "get", "new"), ["new", "value"])

    def test_bitnami_comes_back(self):
        self.check_bitnami_comes_back(Service(["v:/bitnami/etcd"]))

    def test_bitnami_comes_back_to_a_volume_that_its_group_may_write(self):
        self.check_bitnami_comes_back(Service(["v:/bitnami/etcd"]), "g=u")  # as with an fsGroup

    def test_bitnami_comes_back_to_a_data_directory_of_root(self):
        service = Service(["v:/bitnami/etcd/data"])
        self.put("old", service, replace(BITNAMI, directories=["775 0 0 bitnami/etcd/data"]))
        self.check_bitnami_comes_back(service)

    def test_a_service_may_keep_its_user(self):
        self.check_bitnami_comes_back(Service(["v:/bitnami/etcd"]).as_user("1001:0"))

    def test_the_small_image_takes_over_a_new_volume(self):
        for volume in ("a:/var/lib/quorate", "b:/bitnami/etcd", "c:/default.etcd"):
            with self.subTest(volume):
                self.put("new", Service([volume]))
                self.assert_owner(volume[0], 100)
                small = self.up(Service([volume]), our_image(self.program))
                self.assertEqual(self.ctl(small, "get", "new"), ["new", "value"])

    def test_all_files_get_the_owner_of_the_volume(self):
        self.volume(1001, 0o775)
        service = Service(["./v:/v"], self.MORE_FILES)
        with self.up(service) as container:
            self.ctl(container, "put", "key", "value")
            container.await_line("made a backup")
            for command in (["snapshot", "save"], ["export", ""]):
                done = container.run("env", *container.image.variables, *PATIENT_CTL, *command,
                                     self.path("v", command[0]))
                self.assertEqual(done.returncode, 0, done.stdout)
        self.run_once(Service(service.volumes), "snapshot", "restore", "/v/snapshot",
                      "--data-dir=/v/restored/data")
        self.assert_owner("v", 1001)

    def test_the_small_image_as_root_keeps_its_new_files(self):
        self.volume(1001)
        self.put("new", Service(["./v:/default.etcd"]).as_user("0:0"), our_image(self.program))
        self.assert_owner("v/member", 0)

    def test_a_shared_directory_gives_no_owner(self):
        self.volume(1001, 0o1777)
        self.put("new", Service(["./v:/default.etcd"]))
        self.assert_owner("v", 0)

    def test_root_without_capabilities_gives_no_file_away(self):
        self.volume(1001, 0o770)
        service = Service(["./v:/bitnami/etcd"],
                          dropped_capabilities=["dac_override", "dac_read_search"])
        self.put("new", service)
        self.assert_keys(service, "new")
        os.chmod(self.path("v"), 0o700)
        self.assertNotIn("compat", self.refused(service))

    def test_root_without_capabilities_is_told_the_user_and_no_chown(self):
        for volume, dropped in (("a", ["chown"]), ("b", ["dac_override", "dac_read_search"])):
            with self.subTest(dropped):
                self.put("old", Service([f"{volume}:/bitnami/etcd"]), BITNAMI)
                service = Service([f"{volume}:/bitnami/etcd"], dropped_capabilities=dropped)
                self.assertNotIn("chown -R", self.refused(service))
                self.assert_keys(self.with_advised_user(service), "old")

    def test_the_command_may_be_any_program(self):
        container = self.up(Service(command=["sh", "-c", "exec /server --name=$((40 + 2))"]))
        self.assertIn("42,", self.ctl(container, "member", "list"))
        self.assertIn("is not a valid flag", self.refused(Service(command=["no-such-program"])))
        self.assertIn('cannot run "/etc"', self.refused(Service(command=["/etc"])))


if __name__ == "__main__":
    if not can_unshare("--mount", "--net", probe=("chroot", "--userspec=1001:0", "/", "true")):
        skip("needs root, to play containers with several users")
    os.umask(0o022)
    main(side_by_side=True)
