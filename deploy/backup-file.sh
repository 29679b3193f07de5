# Functions that encrypt and decrypt a backup, shared by backup.sh and restore.sh.
# SETTINGS is the path of a .env file.

# password_in SETTINGS: prints the backup password. If several lines set a password, the last line wins, as in docker compose.
password_in() {
  sed -n 's/^BACKUP_PASSWORD=\(..*\)/\1/p' "$1" | tail -n 1
}

# encrypt SETTINGS TAR: writes the backup to standard output.
encrypt() {
  BACKUP_PASSWORD=$(password_in "$1") openssl enc -aes-256-cbc -pbkdf2 -pass env:BACKUP_PASSWORD -in "$2"
}

# decrypt SETTINGS BACKUP DIRECTORY: unpacks the backup.
# The second attempt is for backups of version 0.1.0, which joined all BACKUP_PASSWORD lines into one password.
decrypt() {
  decrypt_with "$(password_in "$1")" "$2" "$3" || decrypt_with "$(sed -n 's/^BACKUP_PASSWORD=//p' "$1")" "$2" "$3"
}

decrypt_with() {
  BACKUP_PASSWORD=$1 openssl enc -d -aes-256-cbc -pbkdf2 -pass env:BACKUP_PASSWORD -in "$2" | tar -xz -C "$3" 2>/dev/null
}
